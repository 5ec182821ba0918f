//! A sound, an old and a cut backup, each of which is then restored.

use crate::trials::{outlook::Outlook, scene::Scene, truth::Expected};

/// Leaves a backup for each day of a week in `/srv/FOLDER`, and a link to the newest at
/// `/root/FOLDER.db`. Only the dates of the files are set back.
fn back_up(scene: &mut Scene, folder: &str, days_old: u64) {
    let script = format!(
        r#"mkdir -p /srv/{folder}; cd /srv/{folder}
        for days in $(seq {} -1 {days_old}); do
          taken="$days days ago 2 minutes ago"; file=etcd-$(date -d "$taken" +%Y%m%d).db
          etcdctl snapshot save $file; touch -d "$taken" $file
        done
        ln -s $PWD/$file /root/{folder}.db"#,
        days_old + 6
    );
    scene.inject(0, &format!("seven daily backups are saved in /srv/{folder}"), &script);
}

/// Collects with the backups of a folder, and restores the newest. Returns whether the restored
/// database has the late keys, or `None` if the restore fails.
fn inspect(scene: &mut Scene, folder: &str, expected: Expected) -> Option<bool> {
    scene.collector.flags = format!("--backup-dir /srv/{folder}");
    scene.diagnose(folder, expected);
    let data = format!("/root/restored-{folder}");
    scene.site.ask(0, &format!("etcdutl snapshot restore /root/{folder}.db --data-dir {data}"))?;
    let late = scene.clients[0].name("late-0");
    Some(scene.site.ask(0, &format!("grep -q /lab/{late} {data}/member/snap/db")).is_some())
}

pub(super) fn sound_old_and_cut(scene: &mut Scene) {
    scene.write_keys(0, "old");
    back_up(scene, "old", 20);
    scene.write_keys(0, "late");
    back_up(scene, "sound", 0);
    back_up(scene, "cut", 0);
    let cut = "file=$(readlink /root/cut.db); truncate -s $(($(stat -c %s $file) / 2)) $file
        touch -d '2 minutes ago' $file";
    scene.inject(0, "the newest backup in /srv/cut loses its second half", cut);

    assert_eq!(inspect(scene, "sound", Outlook::default().into()), Some(true));
    let stale = Outlook::of("backup.stale").rated("warning");
    assert_eq!(inspect(scene, "old", stale.into()), Some(false));
    let unusable = Expected::cause("backup.unusable", &[]).into_risk("critical");
    assert_eq!(inspect(scene, "cut", unusable), None);
}
