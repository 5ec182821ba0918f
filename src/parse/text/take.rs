//! Dispatches a line to the parser that accepts it.

use super::{
    Admission, LineContext, Reader,
    flags::{keep_flags, keep_flags_again},
};
use crate::{
    bundle::Line,
    haystack::Haystack,
    parse::{
        config::{
            cmdline::{Origin, etcd_flags},
            timeouts::RaftSetting,
        },
        etcdctl::{Place, Quoted},
        host::rows::{Row, row},
        http::bodies,
        log::{Body, HostSource, LogLine, find_record, find_syslog, stack_trace::is_stack},
        logbook::Writer,
        logbook::events::CLIENT_RETRY,
        metrics::Reading,
        patroni,
        repeated::Wrap,
    },
};

/// Maximum number of raft timing settings per passage; a member has two.
const MAX_SETTINGS: usize = 64;

impl Reader {
    /// Offers a line to the parsers, strictest format first. A server's log line is never etcdctl
    /// output.
    pub(super) fn take(&mut self, line: Line<'_>) -> bool {
        self.screens.observe(line);
        self.passage.systemctl.observe(line);
        self.reported.line(line);
        self.extract.patroni.observe(line.text());
        self.take_container_row(line)
            || self.passage.metrics.row(line)
            || self.passage.metrics.embedded_line(line, self.reported.has_metrics())
            || self.commands.line(line)
            || self.take_patroni_record(line, line.text())
            || self.take_answer(line)
            || self.take_body(line)
            || self.take_log(line)
            || self.take_metrics(line)
            || self.passage.metrics.json_line(line)
            || self.take_screen(line)
            || self.passage.ps.line(line)
            || self.passage.df.line(line)
            || self.take_listing(line)
            || self.take_service(line)
            || self.take_kernel(line)
            || self.passage.pings.line(line)
            || self.take_setup(line)
            || is_stack(line.text())
            || self.take_quoted_log(line)
            || self.take_quoted_record(line)
            || self.take_prose(line)
    }

    /// Parses the list of containers in `minikube logs`. All its other sections are logs.
    fn take_container_row(&mut self, line: Line<'_>) -> bool {
        let is_list = self.passage.container.as_ref().is_some_and(|of| *of == "container status");
        if is_list {
            self.passage.services.line(line);
        }
        is_list
    }

    /// Parses a record of Patroni's JSON format. `text` is the line without a runtime's wrapper.
    pub(super) fn take_patroni_record(&mut self, line: Line<'_>, text: &str) -> bool {
        let Some(plain) = self.extract.patroni.plain_form(text) else { return false };
        LogLine::read(&plain).is_some_and(|read| self.keep_log(line, &read))
    }

    fn take_answer(&mut self, line: Line<'_>) -> bool {
        let is_taken = self.etcdctl.line(line);
        if is_taken && line.text().contains(CLIENT_RETRY) && self.admits(line) {
            self.extract.logbook.note_client_line(line, self.passage.host.as_ref());
        }
        if let Some(held) = self.etcdctl.take_unknown() {
            self.passage.metrics.json(&held.text, &Place::Lines(&held));
        }
        is_taken
    }

    fn take_metrics(&mut self, line: Line<'_>) -> bool {
        let reading = self.passage.metrics.line(line);
        self.context.metrics = reading == Reading::Intact;
        reading != Reading::NotMetric
    }

    fn take_body(&mut self, line: Line<'_>) -> bool {
        let responses = bodies(line);
        let known = !responses.is_empty();
        self.passage.http.extend(responses);
        known
    }

    fn take_screen(&mut self, line: Line<'_>) -> bool {
        let is_taken = self.screens.line(line);
        self.context.row = (is_taken && row(line.text()) == Some(Row::Limit)).then_some(Row::Limit);
        is_taken
    }

    fn take_listing(&mut self, line: Line<'_>) -> bool {
        let is_taken = self.passage.listing.line(line);
        self.context.row =
            (is_taken && row(line.text()) == Some(Row::Listing)).then_some(Row::Listing);
        is_taken
    }

    fn take_kernel(&mut self, line: Line<'_>) -> bool {
        let is_taken = self.passage.kernel.line(line);
        self.context.row =
            (is_taken && row(line.text()) == Some(Row::Kernel)).then_some(Row::Kernel);
        is_taken
    }

    fn take_service(&mut self, line: Line<'_>) -> bool {
        let is_taken = self.passage.services.line(line);
        // systemd shows the command line even after the process has exited.
        if is_taken && line.text().contains("ExecStart=") {
            self.setups.line(line);
        }
        is_taken
    }

    fn take_setup(&mut self, line: Line<'_>) -> bool {
        let is_setup = self.setups.line(line);
        self.take_flags(line) || self.take_setting(line) || is_setup
    }

    fn take_flags(&mut self, line: Line<'_>) -> bool {
        let Some(what) = etcd_flags(line.text()) else { return false };
        self.args = None;
        keep_flags(&mut self.passage.flags, Quoted { value: what, quote: line.quote() });
        true
    }

    fn take_setting(&mut self, line: Line<'_>) -> bool {
        let Some(what) = RaftSetting::read(line.text()) else { return false };
        if self.passage.settings.len() < MAX_SETTINGS {
            self.passage.settings.push(Quoted { value: what, quote: line.quote() });
        }
        true
    }

    fn take_log(&mut self, line: Line<'_>) -> bool {
        let Some(read) = LogLine::read(line.text()) else { return false };
        let container = self.passage.container.clone();
        let read = match &container {
            Some(container) if read.process.is_none() => {
                LogLine { process: Some(container.raw()), ..read }
            }
            _ => read,
        };
        // klog and others write JSON too; require a message or a level.
        if matches!(&read.body, Body::Zap(zap) if zap.msg.is_empty() && zap.level.is_none()) {
            return false;
        }
        let is_kept = self.keep_log(line, &read);
        if is_kept {
            self.learn(line, &read);
        }
        is_kept
    }

    /// Trains the fast path on a log line. It would skip Patroni's routine lines, which show when
    /// etcd served.
    fn learn(&mut self, line: Line<'_>, read: &LogLine<'_>) {
        if self.has_filter() || self.extract.patroni.is_writer_of(read) {
            return;
        }
        self.context = LineContext {
            log: true,
            text: matches!(read.body, Body::Text(_)),
            ..LineContext::default()
        };
        self.repeated.learn(line.text(), None, read, Wrap::Bare, self.passage.host.as_ref());
    }

    /// Like [`Self::learn`], for a line wrapped by a container runtime.
    pub(super) fn learn_wrapped(&mut self, line: Line<'_>, inner: &str, read: &LogLine<'_>) {
        if self.has_filter() || self.extract.patroni.is_writer_of(read) {
            return;
        }
        self.context.log = true;
        let (inner, wrap) = if line.text().starts_with('{') {
            (Some(inner), Wrap::Docker)
        } else {
            (None, Wrap::Cri)
        };
        self.repeated.learn(line.text(), inner, read, wrap, self.passage.host.as_ref());
    }

    pub(super) fn keep_log(&mut self, line: Line<'_>, read: &LogLine<'_>) -> bool {
        let dated = self.span.zip(read.stamp).and_then(|(span, stamp)| span.date(stamp));
        let dated = dated.map(|stamp| LogLine { stamp: Some(stamp), ..read.clone() });
        let read = dated.as_ref().unwrap_or(read);
        let process = self.labelled.process.clone().filter(|_| read.process.is_none());
        let labelled =
            process.as_ref().map(|name| LogLine { process: Some(name.raw()), ..read.clone() });
        let read = labelled.as_ref().unwrap_or(read);
        let mut writer = self.writer_of(read);
        if let Some(filter) = &mut self.filter {
            match filter.admit(line.text(), read, &writer) {
                // A line without a date may be for another parser.
                Admission::Refused => return read.stamp.is_some(),
                Admission::Background => {}
                Admission::Admitted => self.admitted.push(line.to_owned_line()),
            }
        }
        let had_patroni = !self.extract.patroni.is_empty();
        if self.extract.patroni.line(line, read, &writer) {
            if !had_patroni && !self.extract.patroni.is_empty() {
                // Earlier lines of Patroni may have been learned as those of an unknown writer.
                self.repeated.forget();
            }
            let read = LogLine { process: Some(patroni::PROGRAM), ..read.clone() };
            writer.process = Some(patroni::PROGRAM.into());
            return self.extract.logbook.line(line, &read, &writer);
        }
        let taken = self.extract.logbook.line(line, read, &writer);
        // etcd 3.4 and later log their own command line when they start.
        if taken
            && let Some(args) =
                Haystack::from(line.text()).find("\"args\":[").and_then(|at| line.text().get(at..))
        {
            self.take_logged_flags(args, line);
        }
        taken
    }

    /// Returns the writer that a line names, or else an export's labels, or else the prompt.
    fn writer_of(&mut self, read: &LogLine<'_>) -> Writer {
        let mut writer = Writer::from_line(read, self.labelled.host.as_ref());
        let container = read.host.filter(|_| read.host_source == HostSource::Container);
        if container.is_some_and(|name| !self.note_guess(name.into())) {
            writer.label = writer.host.take();
        }
        if writer.host_or_label().is_none() {
            match &self.labelled.label {
                Some(label) => writer.label = Some(label.clone()),
                None => writer.host.clone_from(&self.passage.host),
            }
        }
        writer
    }

    fn take_logged_flags(&mut self, args: &str, line: Line<'_>) {
        if self.args.as_deref() == Some(args) {
            keep_flags_again(&mut self.passage.flags, line.quote());
        } else if self.take_flags(line)
            && self
                .passage
                .flags
                .last()
                .is_some_and(|last_flags| last_flags.value.origin == Origin::Log)
        {
            self.args = Some(args.into());
        }
    }

    /// Parses a log line that follows prose: `error: Aug 28 09:36:01 host etcd: …`.
    fn take_quoted_log(&mut self, line: Line<'_>) -> bool {
        let Some(inner) =
            find_syslog(line.text()).filter(|at| *at > 0).and_then(|at| line.text().get(at..))
        else {
            return false;
        };
        self.take_log(line.with_text(inner))
    }

    /// Parses a record inside a sentence or after markup, if it has a known message.
    fn take_quoted_record(&mut self, line: Line<'_>) -> bool {
        let Some(inner) = find_record(line.text()).and_then(|(from, to)| line.text().get(from..to))
        else {
            return false;
        };
        LogLine::read(inner).is_some_and(|read| {
            read.message().is_some() && self.keep_log(line.with_text(inner), &read)
        })
    }

    /// Records prose, which does not count as understood. Messages quoted in it are kept separate
    /// from logs.
    fn take_prose(&mut self, line: Line<'_>) -> bool {
        self.extract.prose.line(line);
        self.passage.metrics.record_mentions(line.text(), || Some(line.quote()));
        self.context.row = row(line.text()).filter(|row| row.is_unused());
        false
    }
}
