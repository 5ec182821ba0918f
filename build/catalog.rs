//! Includes the library's table parsers under the module paths that they have in the library.

#![expect(dead_code, unreachable_pub, reason = "the program uses the rest of this code")]

#[path = "../src/catalog/defects.rs"]
pub(crate) mod defects;
#[path = "../src/catalog/signs/mod.rs"]
pub(crate) mod signs;
#[path = "../src/catalog/table.rs"]
pub(crate) mod table;

pub(crate) use signs::SignId;
