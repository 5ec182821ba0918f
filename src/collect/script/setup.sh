# The evidence of how the chosen etcd is run: the files that define it, and the units and containers to ask about. Overridden files are
# listed too, since the analysis applies precedence.

# add_file ROLE SYNTAX PATH [COPY]: prints ROLE, STATE, TIME, PATH, SYNTAX and the file to read, with tabs between them. With the syntax -,
# the file is only listed.
add_file() {
  its_file=$root$3 its_state=listed its_stat='- 0' its_text=''
  if [ "$1" = wanted-by ]; then
    :
  elif [ -L "$its_file" ] && [ "$(readlink "$its_file")" = /dev/null ]; then
    its_state=masked
  elif [ ! -e "$its_file" ]; then
    if is_denied "$its_file"; then its_state=unreadable; else its_state=missing; fi
  else
    case $3 in /proc/*) ;; *) its_stat=$(stat -L -c '%Y %s' "$its_file") || its_stat='- 0' ;; esac
    if [ "$2" = - ]; then
      [ -r "$its_file" ] || its_state=unreadable
    elif [ -f "$its_file" ] && its_start=$(head -c 1 "$its_file" && echo .); then
      case $its_start in .) its_state=empty ;; '{.') its_state=json ;; *) its_state='read' ;; esac
      if [ "${its_stat#* }" -gt @MOST_FILE_BYTES@ ]; then its_state='cut'; fi
      its_text=${4:-$its_file}
    else
      its_state=unreadable
    fi
  fi
  printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$1" "$its_state" "${its_stat% *}" "$3" "$2" "$its_text"
}

add_files() { while IFS= read -r path; do add_file "$1" "$2" "$path"; done; }
is_there() { [ -L "$root$1" ] || [ -e "$root$1" ]; }
unique() { awk '$0 != "" && !seen[$0]++'; }

# Prints the text of the files in a list.
texts() { cut -f 6 | while IFS= read -r path; do if [ -n "$path" ]; then head -c @MOST_FILE_BYTES@ "$path" && echo; fi; done; }

# entries FOLDER [WORD]: prints the paths of the entries with WORD in their names, sorted. Others are not touched: one may be a hung mount.
entries() {
  for entry in "$root$1"/*"${2-}"* "$root$1"/.*"${2-}"*; do
    case $entry in */. | */.. | *[[:cntrl:]]*) ;; *) if is_there "${entry#"$root"}"; then printf '%s\n' "${entry#"$root"}"; fi ;; esac
  done | sort
}

# Expands a * in the last part of a path. A folder that this user may not list stands for its files, so that they are recorded as unreadable.
matching() {
  case ${1##*/} in *'*'*) ;; *) printf '%s\n' "$1" && return ;; esac
  if [ -d "$root${1%/*}" ] && [ ! -r "$root${1%/*}" ]; then printf '%s\n' "${1%/*}" && return; fi
  for entry in "$root${1%%\**}"*"${1#*\*}"; do
    case $entry in *[[:cntrl:]]*) ;; *) if is_there "${entry#"$root"}"; then printf '%s\n' "${entry#"$root"}"; fi ;; esac
  done
}

# paths_after NAME...: prints the paths that follow one of the names, whatever the syntax of the text.
paths_after() {
  tr '\000' ' ' | sed 's/#.*//' | tr '\011\015"\047=:,\133\135{}\134' '            ' |
    awk -v names=" $* " '{ for (i = 1; i <= NF; i++) { if ($i == "-") continue
      if (is_named && $i ~ /^\//) print $i
      is_named = index(names, " " $i " ") } }'
}

# directives NAME...: prints the values of these directives, without quotes and comments.
directives() {
  awk -v names=" $* " "$of_text"'{ sub(/#.*/, ""); i = index($0, "=") }
    i > 1 && index(names, " " bare(substr($0, 1, i - 1)) " ") { print bare(substr($0, i + 1)) }' | tr -d "\"'"
}

# expanded UNIT: replaces the specifiers in the values of a unit.
expanded() {
  set -- "$1" "${1%.service}" ''
  case $2 in *@*) set -- "$1" "$2" "${2#*@}" ;; esac
  sed -e "s/%p/${2%%@*}/g" -e "s/%[iI]/$3/g" -e "s/%n/$1/g" -e "s/%N/$2/g" -e "s/%H/$host_name/g"
}

load_path() { for folder in @LOAD_PATH@; do case $folder in /lib/*) [ ! -L "$root/lib" ] || continue ;; esac && echo "$folder"; done; }

# Lists a unit's files, its drop-ins, the links that enable it, and its environment files.
files_of_unit() (
  its_folders=$(load_path) names=$1 prefix=${1%%@*}
  case $1 in *@*) names="$1 $prefix@.service" ;; esac
  own=$(for name in $names; do for folder in $its_folders; do if is_there "$folder/$name"; then add_file unit unit "$folder/$name"; fi; done; done)
  while [ "$prefix" != "${prefix%-*}" ]; do prefix=${prefix%-*} && names="$names $prefix-.service"; done
  own=$own$newline$({
    for folder in $its_folders; do for name in $names; do matching "$folder/$name.d/*.conf"; done; done
    for folder in ${own:+$its_folders}; do matching "$folder/service.d/*.conf"; done
  } | add_files drop-in unit)
  printf '%s\n' "$own" | grep .
  for folder in $its_folders; do
    for path in "$root$folder"/*.wants "$root$folder"/*.requires; do
      if is_there "${path#"$root"}/$1"; then add_file wanted-by - "${path#"$root"}/$1"; fi
    done
  done
  [ "$own" != "$newline" ] || return 0
  printf '%s\n' "$own" | texts | directives EnvironmentFile | expanded "$1" | sed -n 's#^-*/#/#p' |
    while IFS= read -r path; do matching "$path"; done | unique | add_files environment environment
)

# Whether a mount point is at or above one of $needed_paths. If so, it is added to $help/points.
takes_mount() {
  case $1 in /?*) real=$(resolved "$root" "$1") ;; *) return 1 ;; esac
  case $newline$needed_paths$newline in *"$newline$real$newline"* | *"$newline${real%/}/"*) printf '%s\n' "$real" >>"$help/points" ;; *) return 1 ;; esac
}

# Lists the files that configure those mounts. Generated mount units only repeat fstab.
files_of_mounts() (
  while read -r source point rest || [ -n "$source" ]; do
    case $source in '' | '#'*) echo && continue ;; esac
    if takes_mount "$(printf '%s\n' "$point" | sed 's/\\040/ /g')"; then printf '%s %s %s\n' "$source" "$point" "$rest"; else echo; fi
  done <"$root/etc/fstab" >"$help/fstab"
  add_file fstab fstab /etc/fstab "$help/fstab"
  for folder in $(load_path | grep -v '/generator$'); do matching "$folder/*.mount"; done | while IFS= read -r path; do
    [ -f "$root$path" ] || continue
    while IFS= read -r line || [ -n "$line" ]; do
      case $line in Where=*) if takes_mount "${line#*=}"; then add_file mount-unit unit "$path" && break; fi ;; esac
    done <"$root$path"
  done
)

# Sets $kubelet_configs to the list of the kubelet's configuration files, and $pod_folder to the folder that they or its flags name.
find_kubelet() {
  its_command=$(grep -l -x kubelet "$root"/proc/[0-9]*/comm | head -n 1)
  if [ -n "$its_command" ]; then its_command=$(tr '\000' ' ' <"${its_command%/*}/cmdline"); else its_command=$(files_of_unit kubelet.service | texts); fi
  flag() { [ -n "$its_command" ] && printf '%s\n' "$its_command" | paths_after "$1" | tail -n 1 | grep .; }
  kubelet_configs=$({
    flag --config || echo @KUBELET_CONFIG@
    folder=$(flag --config-dir) && matching "$folder/*.conf"
  } | add_files kubelet-config kubelet)
  pod_folder=$(flag --pod-manifest-path || printf '%s\n' "$kubelet_configs" | texts | paths_after staticPodPath | tail -n 1)
  pod_folder=${pod_folder%/}
}

# Prints metadata.name of a manifest in YAML, or the first name in JSON.
pod_name() {
  [ -f "$root$1" ] || return 0
  head -c @MOST_FILE_BYTES@ "$root$1" | awk 'NR == 1 && /^[{]/ { is_json = 1 }
    is_json { n = split($0, part, "\""); for (i = 1; i < n; i++) if (part[i] == "name") { print part[i + 2]; exit } }
    is_json || /^[ \t\r]*(#|$)/ { next }
    !is_in { is_in = /^metadata:/; next }
    !/^ / { exit }
    { if (!start) start = match($0, /[^ ]/); if (substr($0, start, 6) == "name: ") { print $2; exit } }' | tr -d "\"'\r"
}

# Lists the kubelet's configuration, its folder with all entries, and the copies elsewhere of the chosen manifest.
files_of_pod() (
  printf '%s\n' "$kubelet_configs"
  # A configuration that names no folder turns static pods off.
  if [ -z "$pod_folder$(printf '%s\n' "$kubelet_configs" | texts)" ]; then
    for folder in @MANIFESTS@; do if [ -d "$root$folder" ]; then pod_folder=$folder; fi; done
  fi
  case $defined_by in /*) chosen=$defined_by pod=$(pod_name "$defined_by") ;; *) chosen='' pod='' ;; esac
  defines_pod() { [ "$1" = "${chosen:-${1%/*}/etcd.yaml}" ] || [ "$(pod_name "$1")" = "${pod:-etcd}" ]; }
  in_folder=$pod_folder
  if [ -n "$pod_folder" ]; then
    add_file manifest-folder - "$pod_folder"
    [ -f "$root$pod_folder" ] || in_folder=$(entries "$pod_folder")
  fi
  printf '%s\n' "$in_folder" | grep . | head -n @MOST_ENTRIES@ | while IFS= read -r path; do
    case ${path##*/} in .*) ;; *) defines_pod "$path" && add_file manifest manifest "$path" && continue ;; esac
    add_file other-manifest - "$path"
  done
  for folder in @MANIFESTS@ @ASIDE@; do entries "$folder" etcd | head -n @MOST_ENTRIES@; done | grep '[.]y' | while IFS= read -r path; do
    case $newline$in_folder$newline in *"$newline$path$newline"*) continue ;; esac
    # Anybody can put a manifest into /tmp, and a report might advise moving it to the kubelet.
    case $(stat -c %u "$root$path") in 0 | "$(id -u)") if defines_pod "$path"; then add_file stopped-manifest manifest "$path"; fi ;; esac
  done
)

# Prints the configuration files of k3s or rke2, in the order in which it reads them.
rancher_configs() (
  if [ "$1" = k3s ]; then name=k3s.service; else name=rke2-server.service; fi
  path=$(files_of_unit "$name" | texts | paths_after --config K3S_CONFIG_FILE RKE2_CONFIG_FILE | tail -n 1)
  printf '%s\n' "${path:=/etc/rancher/$1/config.yaml}"
  entries "$path.d" | grep -e '[.]yaml$' -e '[.]yml$'
)

# Prints the configuration files of the running etcd and of its next start.
config_files() {
  {
    texts <"$help/setup" | paths_after --config-file ETCD_CONFIG_FILE | expanded "$run_unit"
    if setting config-file; then printf '%s\n' "$value"; fi
    if [ -n "$distribution" ]; then moved "@RANCHER@/$distribution/server/db/etcd/config"; fi
  } | grep '^/[^$]*$' | while IFS= read -r path; do
    if [ -n "$is_pod$run_container" ]; then lasting_path "$path"; else printf '%s\n' "$path"; fi
  done | unique
}

lasting_path() (
  locate "$1" "$first_pid" "$own_definition"
  printf '%s\n' "${readable:-$1}"
)

# Prints the IDs of the pod's last two containers, which are those that the kubelet keeps. The links to their logs are named after them.
containers_of_pod() {
  {
    echo "$container"
    container_logs etcd | backwards | while IFS= read -r path; do
      for link in "$root@LOG_LINKS@"/*_etcd-*.log; do if [ "$(readlink "$link")" = "$path" ]; then printf '%.12s\n' "${link##*-}" && break; fi; done
    done
  } | unique | head -n 2
}

# Prints the ID of the Podman container with the program etcd that was started last.
last_of_podman() {
  program podman || return 1
  grep -ls '"args":\["\([^"]*/\)*etcd"' "$root@PODMAN_CONTAINERS@"/*/userdata/config.json | while read -r path; do
    printf '%s %s\n' "$(stat -c %Y "$path")" "${path%/userdata/*}"
  done | sort -n | sed -n '$s#.*/\(.\{12\}\).*#\1#p' | grep .
}

# Prints the memory files of etcd's control group, and those of its pod, whose counters outlast the container.
memory_files() {
  group=$(sed -n 's#.*:memory:#/memory#p' "$root/proc/$first_pid/cgroup" | grep . || sed -n 's/^0:://p' "$root/proc/$first_pid/cgroup")
  case $group in '' | *..*) return ;; *kubepods*/*) set -- "${group%/*}" ;; esac
  for folder in "${group%/}" "$@"; do
    for name in @MEMORY_FILES@; do
      if [ -r "$root/sys/fs/cgroup$folder/memory.$name" ]; then printf '%s\n' "/sys/fs/cgroup$folder/memory.$name"; fi
    done
  done
}

# Finds the programs that run etcd. Without a process or a definition, the unit `etcd` is only a guess.
find_supervision() {
  run_unit=$own_units run_container=$container run_engine=$engine is_unseen='' is_pod='' distribution=''
  if [ -z "$kept_pids$defined_by$container" ]; then is_unseen=yes; fi
  case $run_unit in '' | etcd) run_unit=${given_units%%"$newline"*} ;; esac
  case ${kept_pids:+${embedded:+k3s}}$run_unit in k3s*) distribution=k3s ;; esac
  if [ -n "$is_unseen" ] && [ -d "$root$k3s_folder/server" ]; then distribution=k3s; fi
  case $defined_by:$engine in /* | *:cri) is_pod=yes ;; esac
  if [ "$is_unseen$distribution$run_unit" = yes ] && [ -d "$root/var/lib/kubelet" ]; then is_pod=yes; fi
  if [ -n "$distribution" ]; then
    run_unit=${run_unit:-k3s}
  elif [ -n "$is_pod" ]; then
    if [ -d "$root$rke2_folder" ]; then distribution=rke2 run_unit=${run_unit:-rke2-server}; fi
  elif [ -n "$is_unseen" ]; then
    if run_container=$(last_of_podman); then run_engine=podman; else run_unit=${run_unit:-etcd}; fi
  fi
  run_unit=${run_unit:+${run_unit%.service}.service}
}

is_docker_stopped() { ! grep -qs '^dockerd' "$root"/proc/[0-9]*/comm; }

# Whether an engine's client may start a stopped Docker through a socket unit.
may_start_docker() {
  case $1 in docker) [ -e "$root/run/docker.sock" ] ;; cri* | k3s) [ -e "$root/run/cri-dockerd.sock" ] ;; *) false ;; esac && is_docker_stopped
}

can_ask() { program "$1" && ! may_start_docker "$1"; }

# Sets the variables for the rows about containers. While Docker's daemon is stopped, any docker command would start it through its socket
# unit, and with it etcd. Its files are read instead.
# shellcheck disable=SC2034 # the rows use them
find_containers() {
  stored_container='' containers=$run_container
  if [ -n "$run_container" ] && is_docker_stopped; then
    stored_container=$(matching "@DOCKER_CONTAINERS@/$run_container*" | tail -n 1)
  fi
  if [ -n "$stored_container" ]; then containers=''; elif [ -n "$is_pod" ]; then containers=$(containers_of_pod); fi
  if may_start_docker "${run_engine:-cri}"; then containers=''; fi
}

# inspect ID: asks the engine about a container.
inspect() {
  case ${run_engine:-cri} in
    cri)
      set -- crictl --timeout=2s inspect "$1"
      if ! program crictl && program k3s; then set -- k3s "$@"; fi
      if [ -r "$root@RKE2_CRICTL@" ]; then api=none cri_config=@RKE2_CRICTL@; fi
      ;;
    *) set -- "$run_engine" inspect "$1" ;;
  esac
  row run "$@"
  api='' cri_config=''
}

# Prints the arguments and variables in the records of Docker or Podman, one on each line.
container_settings() {
  case $run_engine in
    docker) set -- "$(matching "@DOCKER_CONTAINERS@/$run_container*" | tail -n 1)/config.v2.json" Args Env ;;
    podman) set -- "$(matching "@PODMAN_CONTAINERS@/$run_container*" | tail -n 1)/userdata/config.json" args env ;;
    *) return ;;
  esac
  { strings_in "$2" <"$root$1" && strings_in "$3" <"$root$1"; } | awk '{ gsub(/\\\\/, "\001"); gsub(/\\n/, "\n"); gsub(/\\t/, " "); gsub(/\\"/, "\"")
    gsub(/\\u0026/, "\\&"); gsub(/\\u003c/, "<"); gsub(/\\u003e/, ">"); print }' | tr '\001' '\134'
}

# Prints all of etcd's settings, with their secrets: those of its files, its process and its container.
all_settings() {
  grep -E "^(@ROLES_WITH_SETTINGS@)$tab" "$help/setup" | texts
  if [ -z "$embedded" ]; then tr '\n\000' ' \n' <"$root/proc/$first_pid/environ" && echo; fi
  if [ -n "$first_pid" ]; then tr '\000' '\n' <"$root/proc/$first_pid/cmdline" && echo; fi
  if [ -n "$run_container" ]; then container_settings; fi
}

# Sets the variables for the rows about how etcd is run.
# shellcheck disable=SC2034 # the rows use them
find_setup() {
  find_supervision
  find_containers
  if [ -n "$run_unit" ]; then files_of_unit "$run_unit"; fi >"$help/setup"
  unit_words() { texts <"$help/setup" | directives "$@" | expanded "$run_unit" | tr '\011' ' ' | tr ' ' '\n'; }
  # systemctl gives up at a name that is not valid.
  dependencies=$(unit_words Requires Requisite BindsTo PartOf Wants | grep '[.]' | grep -v -e '[%*]' -e '@[.]')
  needed_paths=$(unit_words RequiresMountsFor && printf '%s\n' "$on_host" && setting wal-dir && lasting_path "$value")
  if [ -n "$is_pod" ]; then files_of_pod >>"$help/setup"; fi
  its_configs=$(config_files)
  : >"$help/points"
  {
    printf '%s\n' "$its_configs" | grep . | add_files config config
    if [ -n "$distribution" ]; then rancher_configs "$distribution" | add_files rancher rancher; fi
    files_of_mounts
    if [ -n "$first_pid" ] && [ -z "$embedded" ]; then add_file process-environment variables "/proc/$first_pid/environ" -; fi
  } >>"$help/setup"
  # The environment goes through a pipe, so that its secrets are never on a disk.
  definition_lines=$(tr '\n\000' ' \n' <"$root/proc/$first_pid/environ" | only_allowed_lines "$help/setup")
  withheld_words=$(all_settings | withheld_texts "$host_name$newline$definition_lines")
  definition_files=$(awk -F "$tab" '$5 != "-" { printf "%s%s", between, $4; between = FS }' "$help/setup")
  case ${is_pod:-$run_engine} in
    yes) set -- @POD_UNITS@ ;;
    docker) set -- docker containerd ;;
    podman) set -- podman-restart ;;
    ?*) set -- containerd ;;
  esac
  asked_units=$({ printf '%s\n' "$run_unit" "$dependencies" && cat "$help/points" && for name; do echo "$name.service"; done; } | unique)
  properties=$(allowlists | sed -n '/^\[properties/,/^$/p' | sed -e 1d -e '$d' | tr ' ' '\n' | tr '\n' ,)
  properties=${properties%,} memory_files=${first_pid:+$(memory_files)}
}

