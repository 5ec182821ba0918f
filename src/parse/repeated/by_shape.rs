//! The fastest step: a line of a known shape is only compared with that shape and counted.

use super::{
    RepeatedLines, Wrap,
    date::Dates,
    docker,
    header::{Header, RecordFormat},
    run_line::RunLine,
    shape::{Found, Shape, ShapeId, ShapeMessage},
    sighting_cache::SightingCache,
};
use crate::parse::{
    log::LogLine,
    logbook::{CurrentLine, Logbook},
};

/// Maximum number of headers tried when matching a shape. etcd's and raft's lines alternate in a
/// journal, with other programs in between.
const MAX_HEADERS_TRIED: usize = 4;

impl RepeatedLines {
    /// Returns the position of the header with an ID.
    fn header_at(&self, number: usize) -> Option<usize> {
        self.headers.iter().position(|header| header.number == number)
    }

    /// Consumes the next line if it has a known shape. The match also finds the end of the line.
    #[inline]
    pub(super) fn match_shape(
        &mut self,
        book: &mut Logbook,
        here: &mut RunLine<'_>,
        with_text: bool,
        longest: usize,
    ) -> Option<()> {
        let expected = self.sequence.predicted().and_then(|next| self.header_at(next.header));
        let mut others =
            (0..self.headers.len().min(MAX_HEADERS_TRIED)).filter(|at| Some(*at) != expected);
        let mut at = expected.or_else(|| others.next())?;
        while self.match_shape_of_header(at, book, here, with_text, longest).is_none() {
            at = others.next()?;
        }
        Some(())
    }

    /// Like [`Self::match_shape`], for one header.
    #[inline]
    fn match_shape_of_header(
        &mut self,
        at: usize,
        book: &mut Logbook,
        here: &mut RunLine<'_>,
        with_text: bool,
        longest: usize,
    ) -> Option<()> {
        let header = self.headers.get_mut(at).filter(|header| header.shapes.count() > 0)?;
        let line = here.run.text.as_bytes().get(here.position.from..)?;
        if !with_text && header.wrap == Wrap::Bare && !matches!(header.format, RecordFormat::Zap(_))
        {
            return None;
        }
        let is_wrapped = header.wrap == Wrap::Docker;
        let (own, outer) = match is_wrapped {
            true if header.is_empty() && docker::is_docker_line(line) => {
                (docker::BEGIN.len(), (0, 0))
            }
            true => return None,
            false => header.match_line(line)?,
        };
        let record = line.get(own..)?;
        let mut date = (0, 0);
        if let Some((from, dates)) = header.format.dates(record, is_wrapped) {
            date = (from, from + dates.match_len(record.get(from..)?)?);
            if header.is_inner_date {
                (here.position.date, here.minute) = ((own + date.0, own + date.1), dates.minute());
            }
        }
        if !header.is_inner_date {
            (here.position.date, here.minute) =
                (outer, header.outer_dates().and_then(Dates::minute));
        }
        let mut found = Found::default();
        let expected = self.sequence.predicted().filter(|next| next.header == header.number);
        let at = header.shapes.find(
            record,
            date,
            expected.map(|next| next.shape),
            &mut found,
            &mut self.remembered,
        )?;
        let mut length = own + date.1 + found.end;
        if is_wrapped {
            let dates = self.docker_dates.as_mut()?;
            let (end, (from, to)) = docker::end(line.get(length..)?, dates)?;
            if !header.is_inner_date {
                (here.position.date, here.minute) = ((length + from, length + to), dates.minute());
            }
            length += end;
        }
        if line.get(length) != Some(&b'\n') || length > longest {
            return None;
        }
        here.position.to = here.position.from + length;
        count(
            book,
            (header, at),
            &mut self.sightings,
            (here.position.from + own + date.1, &found),
            here,
        )?;
        let (met, is_etcd) = (ShapeId { header: header.number, shape: at }, header.is_etcd);
        let Shape { meaning: tells, kind, last_index, .. } = header.shapes.at(at)?;
        if tells.is_always_scanned {
            self.samples.to_scan.push(here.position);
        } else {
            *kind = kind.or_else(|| self.samples.open(is_etcd));
            if let Some(kind) = *kind {
                self.samples.note_repeat(kind, here);
            }
        }
        self.sequence.push(met, last_index);
        Some(())
    }
}

/// Counts a line that matched one of a header's shapes. The offsets in `found` are relative to
/// `begin` in the run's text.
#[inline]
fn count(
    book: &mut Logbook,
    (header, shape): (&mut Header, usize),
    places: &mut SightingCache,
    (begin, found): (usize, &Found),
    here: &RunLine<'_>,
) -> Option<()> {
    let shape = header.shapes.at(shape)?;
    let again = shape.meaning.line;
    match shape.meaning.message {
        ShapeMessage::Nothing => places.unknown(book, header, again, here),
        ShapeMessage::PossibleEvent => {
            places.unknown(book, header, again, here).map(|()| note_event(book, header, here))
        }
        ShapeMessage::Words(wording, from, behind) => {
            let text = here.run.text.get(begin + from..here.position.to - behind)?;
            let known = shape.fit.as_deref().filter(|_| found.is_alike);
            let fit = known.map(|known| known.in_text(text)).or_else(|| wording.fit(text))?;
            if found.is_alike && known.is_none() {
                shape.fit = fit.for_other_digits().map(Box::new);
            }
            places.known(book, header, &fit, again, here)
        }
        ShapeMessage::Counts(seat) => {
            let text = |place: Option<(usize, usize)>| {
                place.and_then(|(from, to)| here.run.text.get(begin + from..begin + to))
            };
            let named = shape.named(text(found.remote), text(found.error));
            places.note_in_slot(book, seat, (&found.amounts, named.as_ref()), again, here)?;
            places.last_of_log(book, header, again, here)
        }
    }
}

/// Parses a line in full for its event, whose name or port a shape leaves open.
#[cold]
fn note_event(book: &mut Logbook, header: &Header, here: &RunLine<'_>) {
    if let Some(read) = here.line().and_then(LogLine::read) {
        book.note_repeated_event(&header.writer, &read, || here.when(), here);
    }
}
