//! A scrape gives the same samples whatever was read before it.

use etcd_triage::{
    bundle::{Limits, Lines},
    parse::metrics::Exposition,
};

use crate::analysis::input_of;

/// Returns a scrape of used and unused metrics whose samples all have this value.
fn scrape(peers: usize, value: &str) -> String {
    let lines = |peer: usize| {
        format!(
            "# TYPE etcd_unused_{peer} gauge\n\
             etcd_unused_{peer} {value}\n\
             etcd_network_peer_round_trip_time_seconds_bucket{{To=\"a{peer}\",le=\"0.1\"}} {value}\n\
             grpc_server_handled_total{{grpc_method=\"M{peer}\",grpc_code=\"OK\"}} {value}\n"
        )
    };
    let beginning = "go_threads 9\n".repeat(100);
    let middle: String = (0..peers).map(lines).collect();
    format!("{beginning}{middle}etcd_request_errors_total {value}\ngo_threads 9\n")
}

fn parse(text: &str, has_fast_path: bool) -> String {
    let mut read = |lines: &mut Lines<'_>| {
        let mut metrics = Exposition::default();
        while let Some(line) = lines.next_line() {
            if !has_fast_path || metrics.plain_line(line).is_none() {
                metrics.line(line);
            }
        }
        format!("{metrics:?}")
    };
    let contents = input_of(&[("metrics", text)]).read(&Limits::default(), &mut read);
    contents.expect("memory can be read").entries.pop().expect("the text is an entry").content
}

#[test]
fn known_heads_with_other_values_are_read_like_new_lines() {
    for value in ["7", "0", "1.5e+06", "-1", "007", "NaN", "", "7 1700000000000", "7x", "8"] {
        let text = scrape(5, value);
        assert_eq!(parse(&text, true), parse(&text, false), "{value}");
    }
}

#[test]
fn no_sample_is_lost_when_there_are_too_many_heads() {
    for value in ["1", "2"] {
        let text = scrape(1200, value);
        let fast = parse(&text, true);
        assert!(fast.contains("a1199") && fast == parse(&text, false), "{value}");
    }
}
