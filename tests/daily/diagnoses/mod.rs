//! Evidence leads to the right diagnosis, and to no other.

mod all_clear;
mod api_server;
mod classifier;
mod defects;
mod episodes;
mod first_customer;
mod healthy;
mod impact;
mod look_alikes;
mod lost_data;
mod member_file_names;
mod moments;
mod new_year;
mod other_members;
mod other_programs;
mod pages;
mod patroni;
mod questions;
mod reformatted_pastes;
mod replay;
mod samples;
mod successive_bundles;
mod unrelated_input;
mod upgrade;
mod verdicts;
mod whole_cluster;
