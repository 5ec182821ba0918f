//! Lists the stable library items of each release, using two macros. Nothing here runs; it only has
//! to compile.

#![expect(clippy::type_complexity, reason = "a signature is written out as it was released")]

/// Asserts at compile time that a struct has these public fields and types. It may have more.
macro_rules! fields {
    ($of:ty { $($name:ident: $type:ty),+ $(,)? }) => {
        let _ = |it: &$of| {
            $(let _: *const $type = &raw const it.$name;)+
        };
    };
}

/// Asserts at compile time that a type implements these traits.
macro_rules! traits {
    ($of:ty: $($name:path),+) => {{
        fn implements<T>() where $(T: $name),+ {}
        implements::<$of>();
    }};
}

#[path = "../../../released/3a19ae31/items.rs"]
mod commit_3a19ae31;
#[path = "../../../released/9a234a5/items.rs"]
mod commit_9a234a5;
#[path = "../../../released/e472cc2a/items.rs"]
mod commit_e472cc2a;
#[path = "../../../released/f56c656b/items.rs"]
mod commit_f56c656b;
