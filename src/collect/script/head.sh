#!/bin/sh
# etcd-triage @VERSION@: gathers the evidence of a misbehaving etcd from this host into one archive, for `etcd-triage analyze`.
#
#   sh this-script [-n] [-o FOLDER | -o FILE.tar.gz | -o -]
#
#   -n  prints what would be run and read, a line for each row of the plan, and does nothing
#   -o  where the archive goes: this folder unless told otherwise; - is standard output
#
# What it runs: the programs that the section "The plan" names, one after the other, each with a limit of time and of bytes. etcd is asked
#   by etcdctl (status, health, members, alarms, hashes; where the host has none, by the one in etcd's container) and by curl or wget
#   (/metrics, /version, /health); the host by journalctl, df, ls, ps, ss, systemctl status, openssl x509, date, chronyc, ntpq, timedatectl.
# What it reads: files of /proc and log files that the plan names, and, to find etcd, the files in which its settings stand. Of logs of other
#   programs it keeps the lines about etcd, and those of the kernel and of systemd.
# What it writes: a private folder, then in its place the archive; nothing else. 100 MiB of the disk stay free, of a small disk a tenth.
# What it never does: change or list keys of etcd, read their values, defragment, compact, make a snapshot, read a private key (etcdctl
#   and curl are told where it lies), open a connection itself, ask for a password, change a setting. Passwords, tokens, private keys and
#   names of keys are cut by `cut_secrets` before they are stored.
# What it costs etcd: asking for health and alarms adds a few raft entries. While a member computes a hash, its writes wait.
# How long: at most the seconds and bytes given below, behind all others (nice, ionice). A signal ends it with what is there until then.
#
# Its sections: 1 What was asked for; 2 What never leaves a site; 3 Small things; 4 A row: how each program is run, limited and recorded
#   5 Finding etcd; 6 The plan: all that is run and read; 7 From here to there: the archive, and the order of all
#
# It needs a POSIX shell with the usual small tools, busybox's too; what is missing is told in the archive's manifest.json.
# For auth: ETCDCTL_USER and ETCDCTL_PASSWORD in the environment, as etcdctl has them; they are never among a program's arguments.
set -u
umask 077

# ---------------------------------------------------------------- 1 What was asked for when this was printed

given_endpoints=@ENDPOINTS@
given_cacert=@CACERT@
given_cert=@CERT@
given_key=@KEY@
insecure=@INSECURE@
given_data_dir=@DATA_DIR@
given_units=@UNITS@
journal=@JOURNAL@
# Files with etcd's log, a line each.
given_logs=@LOG_FILES@
# The window of the logs in journalctl's words; all empty: the last 24 hours. A moment goes with an hour on each side.
since=@SINCE@
until=@UNTIL@
moment=@MOMENT@
# Whether members are made to read all of their data for hashes however much it is.
deep=@DEEP@
# Hundredths of a second between the two samples, and seconds for everything before packing.
interval=@INTERVAL@
seconds_in_all=@WORK@
# Most bytes in all, and of logs; what a disk keeps free.
room=@ROOM@
log_room=@LOG_ROOM@
keep_free=@FREE@
# Folders that are searched for programs after those of PATH: those of every login's shell, and others.
usual_folders=@USUAL_FOLDERS@
more_folders=@MORE_FOLDERS@
# What lies above all paths: empty but for tests.
root=''

