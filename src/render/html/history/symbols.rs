//! The colour and the shape that stand for a member in every chart over time.

use crate::render::html::{Html, shapes::Point};

/// The class with the colour, and the shape, which tells members apart without colour.
const SYMBOLS: [(&str, &str); 7] = [
    ("m1", "<circle r=\"3.8\"/>"),
    ("m2", "<path d=\"M-3.4 -3.4H3.4V3.4H-3.4Z\"/>"),
    ("m3", "<path d=\"M0 -4.8L4.6 3.4H-4.6Z\"/>"),
    ("m4", "<path d=\"M0 -5L4.6 0L0 5L-4.6 0Z\"/>"),
    ("m5", "<path d=\"M0 4.8L4.6 -3.4H-4.6Z\"/>"),
    ("m6", "<path d=\"M-1.7 -5H1.7V-1.7H5V1.7H1.7V5H-1.7V1.7H-5V-1.7H-1.7Z\"/>"),
    ("m7", "<path d=\"M-4.5 -4.5L4.5 4.5V-4.5L-4.5 4.5Z\"/>"),
];

fn symbol(member: usize) -> (&'static str, &'static str) {
    SYMBOLS.get(member % SYMBOLS.len()).copied().unwrap_or_default()
}

pub(in crate::render::html) fn class(member: usize) -> &'static str {
    symbol(member).0
}

/// Draws a member's shape at a point of a chart.
pub(in crate::render::html) fn draw(html: &mut Html, member: usize, at: Point) {
    let (class, shape) = symbol(member);
    html.tag("<svg class=\"symbol ").tag(class).tag("\" x=\"").number(at.0).tag("%\" y=\"");
    html.number(at.1).tag("\">").tag(shape).tag("</svg>");
}

/// Writes a piece of a member's line with its shape, for use in text.
pub(in crate::render::html) fn key(html: &mut Html, member: usize) {
    let (class, shape) = symbol(member);
    html.tag("<svg class=\"symbol key ").tag(class);
    html.tag("\" width=\"22\" height=\"12\" viewBox=\"-11 -6 22 12\" aria-hidden=\"true\">");
    html.tag("<line x1=\"-11\" x2=\"11\" y1=\"0\" y2=\"0\"/>").tag(shape).tag("</svg>");
}
