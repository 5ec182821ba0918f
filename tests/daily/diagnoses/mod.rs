//! Evidence leads to the right diagnosis, and to no other.

mod defects;
mod disguises;
mod first_customer;
mod healthy;
mod likeness;
mod look_alikes;
mod names;
mod new_year;
mod not_of_etcd;
mod pages;
mod questions;
mod samples;
mod times;
mod upgrade;
mod verdicts;
mod whole_cluster;
