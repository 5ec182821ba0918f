//! Reports, their formats and languages, and the commands that they print.

mod checklist;
mod cures;
mod handbook;
mod hostile_diagnosis;
mod languages;
mod pasted_commands;
mod pitfalls;
mod places;
mod platforms;
mod preconditions;
mod printed_procedures;
mod procedures;
mod report;
mod reports;
mod rule_pages;
mod schema;
mod steps;
mod wording;
