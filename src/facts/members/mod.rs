//! Facts about membership: identities, member lists and settings.

pub(super) mod colocated;
pub(super) mod copied_data;
pub(super) mod force_new_cluster;
pub(super) mod former;
pub(super) mod identity;
pub(super) mod lists;
pub(super) mod member;
pub(super) mod setting_values;
pub(super) mod setups;
