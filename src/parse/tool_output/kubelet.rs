//! Parses the events in `kubectl get events` and `kubectl describe pod` in which the kubelet
//! restarts etcd after a failed probe.

use super::{Out, ToolOutput, container::is_etcd};
use crate::{bundle::Line, haystack::Haystack, text::Untrusted};

/// A restart of etcd's container by the kubelet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Restart {
    /// The probe that failed: `liveness` or `startup`.
    pub probe: &'static str,
    /// The pod.
    pub pod: Option<Untrusted>,
    /// The pod's namespace.
    pub namespace: Option<Untrusted>,
    /// The node on which the pod runs.
    pub node: Option<Untrusted>,
    /// Whether the restarts are ongoing: the last one is recent, or they have continued at the same
    /// rate.
    pub recurs: bool,
}

/// The maximum age of a recent event, in seconds. With kubeadm's settings, the kubelet takes about
/// two minutes to give up on etcd.
const MAX_RECENT_AGE_SECS: u64 = 600;

/// Parses `2m41s  Normal  Killing  pod/etcd-master-1  Container etcd failed liveness probe, will be
/// restarted`. With `-A` the namespace comes first.
pub(super) fn line(line: Line<'_>, out: &mut Out<'_>) -> bool {
    let text = line.text().trim();
    let Some(probe) = restarted_for(text) else { return false };
    let words = || text.split_whitespace();
    let Some(pod) =
        words().find_map(|word| word.strip_prefix("pod/")).filter(|pod| is_etcd_pod(pod))
    else {
        return false;
    };
    let age_column = words().take(2).position(|word| age(word).is_some());
    let namespace = words().next().filter(|_| age_column == Some(1)).map(Untrusted::from);
    let recurs = words().find_map(age).is_none_or(|age| age <= MAX_RECENT_AGE_SECS);
    let node = Some(node_of(pod).into());
    out.push(
        ToolOutput::Restart(Restart { probe, pod: Some(pod.into()), namespace, node, recurs }),
        line.quote(),
    );
    true
}

/// Returns the failed probe if the text reports a container restart.
pub(super) fn restarted_for(text: &str) -> Option<&'static str> {
    let (before, _) = Haystack::from(text).split_once(" probe, will be restarted")?;
    ["liveness", "startup"].into_iter().find(|probe| before.ends_with(probe))
}

/// Whether a pod is named after etcd. StatefulSet pods are prefixed with the application's name.
fn is_etcd_pod(pod: &str) -> bool {
    pod.find("etcd").and_then(|at| pod.get(at..)).is_some_and(is_etcd)
}

/// Returns a pod's host. A static pod's name ends with its node's name; a StatefulSet pod counts as
/// its own host.
fn node_of(pod: &str) -> &str {
    pod.strip_prefix("etcd-")
        .filter(|node| !node.bytes().all(|byte| byte.is_ascii_digit()))
        .unwrap_or(pod)
}

/// Whether an event's `Age` column, such as `2m41s (x41 over 3h)`, shows that it repeats and is
/// still ongoing.
pub(super) fn recurs(event: &str) -> bool {
    let Some(last) = event.split_whitespace().find_map(age) else { return false };
    let repeated = event.split_once("(x").and_then(|(_, rest)| {
        let (count, rest) = rest.split_once(" over ")?;
        let over = age(rest.split(')').next()?)?;
        // Two occurrences do not establish a rate.
        over.checked_div(count.parse::<u64>().ok()?.checked_sub(1).filter(|steps| *steps > 1)?)
    });
    repeated.is_some_and(|pace| last <= MAX_RECENT_AGE_SECS.max(2 * pace))
}

/// Parses an age as Kubernetes prints it into seconds: `41s`, `4m3s`, `3h2m`, `2d5h`.
fn age(word: &str) -> Option<u64> {
    let (mut seconds, mut number) = (0_u64, None);
    for byte in word.bytes() {
        let unit = match byte {
            b'0'..=b'9' => {
                number = Some(
                    number.unwrap_or(0_u64).checked_mul(10)?.checked_add(u64::from(byte - b'0'))?,
                );
                continue;
            }
            b's' => 1,
            b'm' => 60,
            b'h' => 3600,
            b'd' => 86400,
            _ => return None,
        };
        seconds = seconds.checked_add(number.take()?.checked_mul(unit)?)?;
    }
    (number.is_none() && !word.is_empty()).then_some(seconds)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::tool_output::tests::{one, read};

    const EVENTS: &str = "\
LAST SEEN   TYPE      REASON      OBJECT                 MESSAGE
4m3s        Warning   Unhealthy   pod/etcd-master-1      Liveness probe failed: HTTP probe failed with statuscode: 503
2m41s       Normal    Killing     pod/etcd-master-1      Container etcd failed liveness probe, will be restarted
2m41s       Normal    Killing     pod/coredns-5d78c9869  Container coredns failed liveness probe, will be restarted
";

    #[test]
    fn a_row_names_the_pod_its_node_and_the_probe() {
        let ToolOutput::Restart(restart) = one("kubectl get events -n kube-system", EVENTS) else {
            panic!()
        };
        assert_eq!(
            (restart.probe, restart.node.unwrap().raw(), restart.recurs),
            ("liveness", "master-1", true)
        );
        let all = "kube-system   55m   Normal   Killing   pod/gate-etcd-0   Container etcd failed startup probe, will be restarted";
        let ToolOutput::Restart(restart) = one("", all) else { panic!() };
        assert_eq!(
            (restart.probe, restart.node.unwrap().raw(), restart.recurs),
            ("startup", "gate-etcd-0", false)
        );
        assert_eq!(restart.namespace.unwrap().raw(), "kube-system");
        assert!(read("", "Container etcd failed liveness probe, will be restarted").is_empty());
    }

    #[test]
    fn an_event_that_repeats_up_to_now_is_ongoing() {
        for (event, is_ongoing) in [
            ("Normal  Killing  2m41s (x41 over 3h)  kubelet", true),
            ("Normal  Killing  50m (x5 over 3h20m)  kubelet", true),
            ("Normal  Killing  50m (x2 over 55m)  kubelet", false),
            ("Normal  Killing  2m41s  kubelet", false),
            ("Normal  Killing  <unknown>  kubelet", false),
        ] {
            assert_eq!(recurs(event), is_ongoing, "{event}");
        }
    }
}
