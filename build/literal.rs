//! Prints values as Rust expressions, so that a table which the build has parsed becomes a constant.

use std::{borrow::Cow, ops::Range};

/// A value that can be written as a constant expression.
pub(super) trait Literal {
    fn literal(&self) -> String;
}

/// Implements [`Literal`] for types whose `Debug` output is an expression, after a prefix.
macro_rules! by_debug {
    ($prefix:literal: $($name:ty),+) => {
        $(impl $crate::literal::Literal for $name {
            fn literal(&self) -> String {
                format!("{}{:?}", $prefix, self)
            }
        })+
    };
}

/// Implements [`Literal`] for a struct. It does not compile unless all fields are listed.
macro_rules! by_fields {
    ($name:ident: $($field:ident),+) => {
        impl $crate::literal::Literal for $name {
            fn literal(&self) -> String {
                let Self { $($field),+ } = self;
                let fields = [$(format!("{}: {}", stringify!($field), $field.literal())),+];
                format!("{} {{ {} }}\n", stringify!($name), fields.join(", "))
            }
        }
    };
}

pub(super) use {by_debug, by_fields};

by_debug!("": bool, u16, i16, u32, u64, usize, str, [u8; 3], (u8, i16), Range<u16>);

impl<T: Literal> Literal for [T] {
    fn literal(&self) -> String {
        format!("&[{}]", self.iter().map(T::literal).collect::<Vec<_>>().join(", "))
    }
}

/// A byte string compiles much faster than a list of numbers.
impl Literal for [u8] {
    fn literal(&self) -> String {
        format!("b\"{}\"", self.escape_ascii())
    }
}

impl<T: Literal + ToOwned + ?Sized> Literal for Cow<'_, T> {
    fn literal(&self) -> String {
        format!("Cow::Borrowed({})", T::literal(self))
    }
}

impl<T: Literal> Literal for Option<T> {
    fn literal(&self) -> String {
        self.as_ref().map_or_else(|| "None".to_owned(), |it| format!("Some({})", it.literal()))
    }
}

impl<A: Literal, B: Literal> Literal for (A, B) {
    fn literal(&self) -> String {
        format!("({}, {})", self.0.literal(), self.1.literal())
    }
}
