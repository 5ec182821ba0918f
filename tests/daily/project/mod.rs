//! The documentation, the module structure and the dependencies match the code.

mod architecture;
mod collected;
mod dependencies;
mod readme;
mod rule_docs;
