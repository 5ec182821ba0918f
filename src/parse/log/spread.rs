//! Joins a connection error that some gRPC releases print over several lines: the address as
//! indented JSON, then the reason. Seen in API server logs of 2023; Kubernetes 1.23 prints it on
//! one line.

/// The end of the first line.
const OPENS: &str = "failed to connect to {";
/// The text between the address and the reason.
const CLOSES: &str = "}. Err: ";
/// The field with the address.
const ADDRESS: &str = "\"Addr\": \"";
/// Maximum number of lines of an address: it has six fields, one of which may have nested fields.
const MAX_LINES: usize = 16;

/// Joins the lines of a multi-line gRPC error.
#[derive(Debug, Default)]
pub struct GrpcErrorJoiner {
    open: Option<Open>,
}

#[derive(Debug)]
struct Open {
    begin: String,
    address: String,
    lines: usize,
}

/// The role of a line in a multi-line error.
#[derive(Debug, PartialEq, Eq)]
pub enum Part {
    /// The line is not part of one.
    None,
    /// Any line but the last.
    Piece,
    /// The last line. Holds the whole error on one line, with the header of the first.
    Whole(String),
}

impl GrpcErrorJoiner {
    /// Whether no error is being joined.
    pub fn is_idle(&self) -> bool {
        self.open.is_none()
    }

    /// Processes the next line, with or without a header.
    pub fn line(&mut self, text: &str) -> Part {
        if text.ends_with(OPENS) {
            self.open = Some(Open { begin: text.to_owned(), address: String::new(), lines: 0 });
            return Part::Piece;
        }
        let Some(open) = &mut self.open else { return Part::None };
        open.lines += 1;
        if let Some((_, reason)) = text.split_once(CLOSES) {
            let whole = format!("{}{}{CLOSES}{reason}", open.begin, open.address);
            self.open = None;
            return Part::Whole(whole);
        }
        if let Some((address, _)) =
            text.split_once(ADDRESS).and_then(|(_, behind)| behind.split_once('"'))
        {
            open.address = address.to_owned();
        }
        if open.lines >= MAX_LINES || !is_field(text) {
            self.open = None;
            return Part::None;
        }
        Part::Piece
    }
}

/// Whether the line is a JSON field such as `  "Type": 0,`, after any header.
fn is_field(text: &str) -> bool {
    let text = text.trim_end();
    text.contains("\": ")
        && (text.ends_with(',')
            || text.ends_with(['{', '}', '"', 'l'])
            || text.ends_with(|c: char| c.is_ascii_digit()))
        || matches!(text.trim(), "}" | "},")
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEADER: &str =
        "W1202 06:35:01.425823       1 logging.go:59] [core] grpc: addrConn.createTransport ";

    #[test]
    fn an_address_over_several_lines_becomes_one_sentence() {
        let mut spread = GrpcErrorJoiner::default();
        let first = format!("{HEADER}{OPENS}");
        for line in [
            &*first,
            "  \"Addr\": \"127.0.0.1:2379\",",
            "  \"Attributes\": {",
            "    \"<%!p(k)>\": \"x\"",
            "  },",
            "  \"Metadata\": null",
        ] {
            assert_eq!(spread.line(line), Part::Piece, "{line}");
        }
        let whole = format!(
            "{HEADER}failed to connect to {{127.0.0.1:2379}}. Err: connection error: desc = \"x\""
        );
        assert_eq!(spread.line("}. Err: connection error: desc = \"x\""), Part::Whole(whole));
        assert_eq!(spread.line("}. Err: connection error: desc = \"x\""), Part::None);
    }

    #[test]
    fn another_line_in_between_ends_it_and_is_read_for_itself() {
        let mut spread = GrpcErrorJoiner::default();
        spread.line(&format!("{HEADER}{OPENS}"));
        assert_eq!(
            spread.line("I1202 06:35:02.000000       1 serving.go:1] all is well"),
            Part::None
        );
        assert_eq!(spread.line("  \"Addr\": \"127.0.0.1:2379\","), Part::None);
    }
}
