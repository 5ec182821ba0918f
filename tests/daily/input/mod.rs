//! Evidence is read in every form in which it arrives, also when it is cut off or malicious.

mod attachments;
mod cut_inputs;
mod hostile;
mod inputs;
mod limits;
mod long_logs;
mod same_bytes;
mod within;
mod wrappers;
