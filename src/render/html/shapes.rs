//! Draws the SVG lines, bars and labels of charts. The x coordinates are in percent and the y
//! coordinates in pixels, so a chart fits both a phone and paper while its text keeps its size.

use super::Html;

/// A point: percent of the width, and pixels from the top.
pub(super) type Point = (f64, f64);

/// The alignment of a label relative to its point.
#[derive(Clone, Copy)]
pub(super) enum Anchor {
    Start,
    Middle,
    End,
}

pub(super) fn line(html: &mut Html, class: &'static str, from: Point, to: Point) {
    html.tag("<line class=\"").tag(class).tag("\"");
    for (name, value) in [(" x1=\"", from.0), (" x2=\"", to.0)] {
        html.tag(name).number(value).tag("%\"");
    }
    for (name, value) in [(" y1=\"", from.1), (" y2=\"", to.1)] {
        html.tag(name).number(value).tag("\"");
    }
    html.tag("/>");
}

/// Draws a bar from its top left corner, with `width` in percent and `height` in pixels.
pub(super) fn bar(
    html: &mut Html,
    classes: [&'static str; 2],
    corner: Point,
    width: f64,
    height: f64,
) {
    html.tag("<rect class=\"")
        .tag(classes[0])
        .tag(" ")
        .tag(classes[1])
        .tag("\" x=\"")
        .number(corner.0)
        .tag("%\" y=\"");
    html.number(corner.1)
        .tag("\" width=\"")
        .number(width)
        .tag("%\" height=\"")
        .number(height)
        .tag("\"/>");
}

pub(super) fn label(html: &mut Html, class: &'static str, anchor: Anchor, at: Point, words: &str) {
    html.tag("<text class=\"").tag(class).tag(match anchor {
        Anchor::Start => "\" x=\"",
        Anchor::Middle => "\" text-anchor=\"middle\" x=\"",
        Anchor::End => "\" text-anchor=\"end\" x=\"",
    });
    html.number(at.0)
        .tag("%\" y=\"")
        .number(at.1)
        .tag("\">")
        .short(words, MAX_LABEL_CHARS)
        .tag("</text>");
}

/// Maximum number of characters in a label.
const MAX_LABEL_CHARS: usize = 40;
