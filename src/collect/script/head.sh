#!/bin/sh
# etcd-triage @VERSION@: collects evidence about a misbehaving etcd from this host into one archive, for `etcd-triage analyze`.
#
#   sh this-script [-n] [-o FOLDER | -o FILE.tar.gz | -o -] [--instance NAME]
#
#   -n  dry run: prints the commands and files of the plan, one line per row, and collects nothing
#   -o  where to write the archive; the default is the current folder, and - is standard output
#   --instance  the etcd to collect if the host has several; -n lists their names
#
# Runs: the programs listed in section 6, each with a time and size limit. It queries etcd with etcdctl (status, health, members, alarms,
#   hashes; from etcd's container if the host has none) and with curl or wget (/metrics, /version, /health, /debug/vars, /v2/stats/store;
#   at peer URLs /members, /version, /raft/probing). It asks only members, side by side. It inspects the host with journalctl, df, ls, stat, ps, ss,
#   systemctl status, show and list-timers, the container engine's inspect, grep, sadf, openssl, date, chronyc, ntpq and timedatectl.
# Reads: the /proc files and log files listed in the plan, and etcd's configuration files to find etcd. From the logs of other programs
#   it keeps only lines about etcd, those of the kernel and systemd, an API server's starts and fatal errors, and Patroni's decisions.
#   Of etcd's unit, variables, manifest, container and mounts it keeps only the values whose names are listed in section 2.
#   The other values are also removed from logs and process lists, unless they are short, ordinary words, paths or addresses.
#   If `etcd-triage watch` has recorded this host, it copies those recordings.
#   Of the runs of cron and systemd it keeps the time and the name of the program or unit, never the arguments.
#   Of the errors of other services about etcd it keeps the time, the unit and a fixed text, never the message.
# Writes: a private folder, which is then replaced by the archive, and nothing else. It leaves 100 MiB free, or a tenth of a small disk.
# Never: changes or lists etcd keys, reads their values, defragments, compacts, takes a snapshot, reads a private key (it only passes the
#   path to etcdctl and curl), opens a connection itself, prompts for a password or changes a setting. `cut_secrets` removes passwords,
#   tokens, private keys and key names before anything is stored.
# Cannot: read the database and the WAL of a member that is not running, or a backup. The program can: run etcd-triage collect on the host.
# Cost to etcd: health and alarm queries add a few raft entries. While a member computes a hash, its writes wait.
# Limits: the seconds and bytes set below, at low priority (nice, ionice). On a signal it stops and packs the evidence collected so far.
#
# Sections: 1 Options; 2 Redaction; 3 Helpers; 4 Running, limiting and recording a row; 5 Finding etcd;
#   6 The plan: every command and file; 7 The archive and the main flow
#
# It needs a POSIX shell and the standard utilities; BusyBox is enough. Missing evidence is listed in the archive's manifest.json.
# For authentication, set ETCDCTL_USER and ETCDCTL_PASSWORD as for etcdctl. They are never passed as command-line arguments.
set -u
umask 077

# ---------------------------------------------------------------- 1 Options given when this script was generated

given_instance=@INSTANCE@
given_endpoints=@ENDPOINTS@
given_cacert=@CACERT@
given_cert=@CERT@
given_key=@KEY@
insecure=@INSECURE@
given_data_dir=@DATA_DIR@
given_units=@UNITS@
journal=@JOURNAL@
# etcd's log files, one per line.
given_logs=@LOG_FILES@
# The folder of `etcd-triage watch`; if empty, its default folders are searched.
given_ring=@RING@
# The time range of the logs in journalctl's syntax; if all are empty, the last 24 hours. A moment comes with an hour on each side.
since=@SINCE@
until=@UNTIL@
moment=@MOMENT@
# Whether members hash their database however large it is.
deep=@DEEP@
# Whether no member other than the endpoints is asked.
this_host_only=@THIS_HOST_ONLY@
# The time between the two samples in hundredths of a second, and the time limit before packing in seconds.
interval=@INTERVAL@
seconds_in_all=@WORK@
# The size limits in bytes for all rows and for logs, and the disk space to leave free.
room=@ROOM@
log_room=@LOG_ROOM@
keep_free=@FREE@
# Folders searched for programs after PATH: those of every login shell, then other common locations.
usual_folders=@USUAL_FOLDERS@
more_folders=@MORE_FOLDERS@
# Whether a path matches a pattern of --drop. Such a file is collected, and removed before the archive is written.
matches_drop() { case $1 in @DROP@) ;; *) return 1 ;; esac }
# The values of --redact, which only the program can apply. The bundle is marked with them, and the script ends with that command.
to_redact=@TO_REDACT@
redact_advice=@REDACT_ADVICE@
redact_flags=@REDACT_FLAGS@
# The prefix of all paths: empty except in tests.
root=''

