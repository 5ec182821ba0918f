//! Evidence is read in every form in which it arrives, also when it is cut off or malicious.

mod attachments;
mod buried;
mod database;
mod determinism;
mod etcd_files;
mod exports;
mod guessed_hosts;
mod history;
mod hostile;
mod indexed_lines;
mod instances;
mod json_journals;
mod later_scrapes;
mod limits;
mod long_logs;
mod message_lookup;
mod multiple_inputs;
mod must_gather;
mod nested_archives;
mod other_programs;
mod platform_reports;
mod quick_searches;
mod signals;
mod truncated;
mod wrappers;
