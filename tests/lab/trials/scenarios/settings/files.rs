//! Wrong settings in the files of etcd's unit, where the file or the error is hard to find.

use crate::trials::{
    platform::{ENVIRONMENT_FILE, Platform},
    scenarios::quota,
    scene::Scene,
};

/// etcd takes no unit in this value.
const BAD_VARIABLE: &str = "ETCD_QUOTA_BACKEND_BYTES=8GB";

/// Gives etcd's command line flags in a drop-in, and returns its path.
fn override_command(scene: &Scene, host: usize, flags: &str) -> String {
    let text = format!("[Service]\nExecStart=\nExecStart=/usr/bin/etcd \\\n  {flags}\n");
    scene.site.add_drop_in(host, "override.conf", &text)
}

/// Restarts the member with a bad value, and expects the report to name its file.
fn bad_value(scene: &mut Scene) {
    scene.inject(0, "a bad value is set", &format!("echo {BAD_VARIABLE} >>{ENVIRONMENT_FILE}"));
    scene.write_keys(0, "old");
    scene.restart_in_vain(0, "etcd");
    scene.knows_edit(&["quota_backend_bytes", "quota-backend-bytes"], "8GB", "8000000000");
    scene.repair(scene.cause("config.invalid", &[0]).naming(ENVIRONMENT_FILE));
}

/// Only the first host is collected, so the steps must find the file on the others.
pub(super) fn quota_in_drop_in(scene: &mut Scene) {
    let (all, flag) = (scene.site.all(), format!("--quota-backend-bytes={}", quota::QUOTA_BYTES));
    scene.site.stop(&all);
    let paths: Vec<String> = all.iter().map(|host| override_command(scene, *host, &flag)).collect();
    scene.site.resume(&all);
    scene.await_service(&all);
    scene.situation.quota_bytes = Some(quota::QUOTA_BYTES);
    quota::reach_quota(scene, "put /app/state", |_| "v".repeat(700_000));
    scene.repair(scene.cause("db.quota-exceeded", &[]).naming(&paths[0]));
}

/// The unit's allowance is used up by one start, so the journal drops the error of the next.
pub(super) fn rate_limited_journal(scene: &mut Scene) {
    let limit = "[Service]\nLogRateLimitIntervalSec=1h\nLogRateLimitBurst=5\n";
    scene.site.add_drop_in(0, "journal.conf", limit);
    scene.inject(0, "the journal is rate-limited", "systemctl restart etcd");
    scene.await_service(&[0]);
    bad_value(scene);
}

/// The hosts have no tzdata, so the script writes the zone: eight hours ahead, and called CST.
pub(super) fn shanghai(scene: &mut Scene) {
    let script = r"zone=/usr/share/zoneinfo/Asia/Shanghai
        mkdir -p $(dirname $zone)
        { printf TZif; head -c 32 /dev/zero; printf '\0\0\0\1\0\0\0\4\0\0\160\200\0\0CST\0'; } >$zone
        ln -sf $zone /etc/localtime
        echo 'export LANG=zh_CN.UTF-8' >/etc/profile.d/language.sh
        [ $(env -u TZ date +%z) = +0800 ]";
    scene.inject(0, "the zone is Asia/Shanghai, and the language zh_CN", script);
    // A login reads the profile.
    scene.collector.user = Some("root");
    bad_value(scene);
}

/// The last member is replaced, and added with its client port as its peer URL.
pub(super) fn added_with_wrong_url(scene: &mut Scene) {
    scene.write_keys(0, "old");
    let status = scene.site.ask_member(2, "endpoint status");
    let id = status.split(", ").nth(1).expect("the second column is the member's ID");
    let url = scene.site.url(2, 2379);
    scene.site.stop(&[2]);
    // A cluster refuses changes until its members have been connected for five seconds.
    scene.await_success(0, &format!("etcdctl member remove {id}"));
    scene.await_success(0, &format!("etcdctl member add db-3 --peer-urls={url}"));
    let script = format!(
        "rm -r {}; sed -i '/^ETCD_INITIAL_CLUSTER_STATE=/s/new/existing/' {ENVIRONMENT_FILE}",
        Platform::Systemd.data_dir()
    );
    scene.inject(2, &format!("it is emptied, and added again as {url}"), &script);
    scene.restart_in_vain(2, "etcd");
    scene.repair(scene.cause("member.mismatch", &[2]).naming(ENVIRONMENT_FILE).because(&url));
}
