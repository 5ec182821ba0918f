//! Finds the services of Kubernetes that may be a Prometheus.

use serde_json::Value;

use super::{
    address::Address,
    client::{Client, Failure, OPENSHIFT_NAMESPACE},
};
use crate::sort::StableSort;

/// The labels of the service that prometheus-operator makes (kube-prometheus, OpenShift, Rancher),
/// and of the services of the community's Helm chart.
const SELECTORS: [&str; 2] = ["operated-prometheus=true", "app.kubernetes.io/name=prometheus"];

const MAX_SERVICES: usize = 4;

/// Returns the services of the first selector that finds any.
pub(super) fn find(client: &Client<'_>) -> Result<Vec<Address>, Failure> {
    for selector in SELECTORS {
        let list = ["get", "services", "--all-namespaces", "-l", selector, "-o", "json"];
        let argv = [&[client.prometheus.tool][..], &list, &["--request-timeout=10s"]].concat();
        let output = client.output_of(&argv.into_iter().map(str::to_owned).collect::<Vec<_>>())?;
        let list: Value = serde_json::from_slice(&output).unwrap_or_default();
        let items = list.get("items").and_then(Value::as_array).into_iter().flatten();
        let mut found: Vec<_> = items.filter_map(address_of).collect();
        // The other Prometheus of OpenShift monitors only the users' applications.
        found.stable_sort_by_key(|address| {
            !matches!(address, Address::Service(it) if it.namespace == OPENSHIFT_NAMESPACE)
        });
        found.truncate(MAX_SERVICES);
        if !found.is_empty() {
            return Ok(found);
        }
    }
    Ok(Vec::new())
}

fn address_of(service: &Value) -> Option<Address> {
    let text = |path| service.pointer(path)?.as_str();
    let ports = service.pointer("/spec/ports")?.as_array()?;
    let ports: Vec<u64> = ports.iter().filter_map(|port| port.get("port")?.as_u64()).collect();
    let port = ports.iter().find(|port| **port == 9090).or(ports.first())?;
    let name = format!("{}/{}:{port}", text("/metadata/namespace")?, text("/metadata/name")?);
    let address = Address::parse(&name).ok()?.0;
    matches!(address, Address::Service(_)).then_some(address)
}
