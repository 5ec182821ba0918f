
# A host may run two etcds, and a bundle describes one. Line N of $help/definitions describes a unit, manifest or container: its name,
# whether it is started at boot, the name of its pod, and the ID and the network of its container.
# Its settings are in $help/definition.N. The main etcd comes first.
find_definitions() {
  find_rancher 2>/dev/null
  find_kubelet 2>/dev/null
  {
    for path in @VARIABLES@; do [ -f "$root$path" ] && of_variables ETCD_ <"$root$path" | from "$path"; done
    for path in @YAML@; do path=$(moved "$path") && [ -f "$root$path" ] && of_yaml <"$root$path" | from "$path"; done
  } >"$help/usual" 2>/dev/null
  # A manifest always runs, while a unit may only have come with the package of etcdctl.
  { manifests; unit_names; docker_names; echo k3s.service; } | awk -F / '{ rank = $NF ~ /events/ ? 4 : 3
      if ($NF ~ /^etcd\.ya?ml$/) rank = 0; else if ($0 == "@STOPPED_MANIFEST@") rank = 1; else if ($0 == "etcd.service") rank = 2
      print rank "\t" NR "\t" $0 }' | sort -k 1,1n -k 2,2n | cut -f 3 >"$help/names"
  definitions='' main_definition='' number=0
  : >"$help/definitions"
  : >"$help/named-files"
  while read -r name; do
    case $name in /*) of_pod ;; docker:*) of_container ;; k3s.service) of_k3s ;; *) of_unit ;; esac >"$help/part" 2>/dev/null || continue
    case $name in /*) ;; *) cat "$help/part" >"$help/of-unit.$name" ;; esac
    number=$((number + 1))
    definitions="$definitions $number"
    {
      if said_in "$help/part" config-file && [ -f "$root$value" ]; then of_yaml <"$root$value" | from "$value"; fi >"$help/yaml"
      with_config "$help/part"
    } >"$help/definition.$number" 2>/dev/null
  done <"$help/names"
  k3s_definition=$(definition_named k3s.service)
  if [ -z "$definitions" ] || is_for_events 1; then return; fi
  # The usual files belong to the main etcd, unless a unit names them.
  main_definition=1
  if is_container 1 || [ "$k3s_definition" = 1 ]; then return; fi
  { cat "$help"/definition.* | cut -f 3 && cat "$help/named-files"; } >"$help/part"
  awk -F "$tab" -v taken="$help/part" 'BEGIN { while ((getline path <taken) > 0) is_taken[path] = 1 } !($3 in is_taken)' \
    "$help/usual" >>"$help/definition.1"
}

field() { awk -F "$tab" -v n="$1" -v column="$2" 'NR == n { print $column }' "$help/definitions"; }
definition_named() { name=$1 awk -F "$tab" '$1 == ENVIRON["name"] { print NR; exit }' "$help/definitions"; }
is_for_events() { case $(field "$1" 1 | sed 's#.*/##') in *events*) ;; *) return 1 ;; esac }
is_embedded() { has_word "$embedded_pids" "$1"; }
with_ending() { printf '%s\n' "$1" | sed -e '/^$/d' -e 's/\.service$//' -e 's/$/.service/'; }

manifests() {
  for folder in ${pod_folder:+"$pod_folder"} @MANIFESTS@; do
    for path in "$root$(moved "$folder")"/etcd*.y*ml; do printf '%s\n' "${path#"$root"}"; done
  done | unique
  echo @STOPPED_MANIFEST@
}

unit_names() {
  {
    for folder in @UNIT_FOLDERS@; do
      for path in "$root$folder"/etcd* "$root$folder"/*.wants/etcd*; do printf '%s\n' "${path##*/}"; done
    done | sed 's/\.d$//'
    with_ending "$given_units"
  } | grep '^etcd.*\.service$' | grep -F -v -e '@.service' @OTHER_JOBS@ | sort -u | while read -r unit_file; do
    # Debian's etcd2.service is only a link to etcd.service.
    case /$(readlink "$root/etc/systemd/system/$unit_file") in */etcd.service) [ "$unit_file" = etcd.service ] || continue ;; esac
    printf '%s\n' "$unit_file"
  done
}

# Prints the settings in the manifest $name, and adds it to the definitions.
of_pod() {
  if [ ! -f "$root$name" ] || [ ! -r "$root$name" ] || [ ! -s "$root$name" ]; then return 1; fi
  pod=$(awk "$of_text"'/^[^ ]/ { is_in = bare($0) == "metadata:" } is_in && sub(/^  name:/, "") { print plain($0); exit }' <"$root$name")
  printf '%s\tyes\t%s\n' "$name" "$pod" >>"$help/definitions"
  of_manifest <"$root$name" | from "$name"
}

# Prints the paths of the files of the unit $name in the order in which systemd reads them. Of drop-ins with one name, the first counts.
unit_files() {
  places=$(for file_of_unit in "$name" ${its_instance:+"$prefix@.service"}; do
    for folder in @UNIT_FOLDERS@; do printf '%s\n' "$folder/$file_of_unit"; done
  done)
  for path in $places; do
    if [ -f "$root$path" ] && [ -r "$root$path" ] && [ -s "$root$path" ]; then printf '%s\n' "$path" && break; fi
  done
  for folder in $places; do
    for path in "$root$folder".d/*.conf; do if [ -e "$path" ]; then printf '%s\n' "${path#"$root"}"; fi; done
  done | awk -F / '!seen[$NF]++ { print $NF "\t" $0 }' | sort -t "$tab" -k 1,1 | cut -f 2
}

# Prints the lines of the files that standard input names, each behind its path and a tab. Continued lines are joined.
joined_lines() {
  while read -r path; do
    [ -f "$root$path" ] && path=$path awk 'function show() { print ENVIRON["path"] "\t" held; held = "" }
      /^[ \t]*[#;]/ { next } { sub(/\r$/, ""); gsub(/\t/, " "); held = held $0; if (!sub(/\\$/, " ", held)) show() } END { show() }' <"$root$path"
  done
}

# Prints the values of the directive $1 in $help/unit, each behind the directive and its path. An empty one resets the list.
service_values() {
  awk -F "$tab" -v key="$1" "$of_text"'$1 != path { path = $1; section = "" } $2 ~ /^ *\[/ { section = bare($2) }
    section == "[Service]" && sub("^ *" key " *= *", "", $2) { all = $2 == "" ? "" : all key FS $1 FS bare($2) "\n" }
    END { printf "%s", all }' "$help/unit"
}

# Prints the settings of the files in $help/units. The command line overrides environment files, and those override Environment=.
unit_settings() {
  joined_lines <"$help/units" | sed -e "s/%p/$prefix/g" -e "s/%[iI]/$its_instance/g" -e "s/%N/$stem/g" -e "s/%n/$name/g" \
    -e "s/%H/$host_name/g" -e "s/%l/${host_name%%.*}/g" -e 's#%S#/var/lib#g; s#%E#/etc#g; s#%L#/var/log#g; s#%t#/run#g' >"$help/unit"
  {
    service_values Environment
    service_values EnvironmentFile | cut -f 3 | while read -r pattern; do
      for path in "$root"${pattern#-}; do printf '%s\n' "${path#"$root"}"; done
    done >"$help/variables"
    cat "$help/variables" >>"$help/named-files"
    joined_lines <"$help/variables" | sed "s/^/File$tab/"
    service_values ExecStart | tail -n 1
  } | awk -F "$tab" "$of_text"'
    function words(s, list,  n, i, c, quote, is_open) { n = 0
      for (i = 1; i <= length(s); i++) { c = substr(s, i, 1)
        if (c == " " && quote == "") { is_open = 0; continue }
        if (!is_open) { list[++n] = ""; is_open = 1 }
        if (c == "\\") list[n] = list[n] substr(s, ++i, 1)
        else if (c == quote) quote = ""
        else if (quote == "" && (c == "\"" || c == "\047")) quote = c
        else list[n] = list[n] c }
      return n }
    function define(s,  i, key) { i = index(s, "="); key = bare(substr(s, 1, i - 1)); said[key] = plain(substr(s, i + 1)); source[key] = $2 }
    function named(s) { gsub(/[${}]/, "", s); return s }
    function set(key, s, at,  done) { if (s ~ "^" reference "$") at = source[named(s)]
      while (match(s, reference)) { done = done substr(s, 1, RSTART - 1) said[named(substr(s, RSTART, RLENGTH))]; s = substr(s, RSTART + RLENGTH) }
      flags[key] = done s FS at }
    function take(word, at,  i) {
      if (word !~ /^-/ || word ~ /^-[0-9]+$/) { if (flag != "") set(flag, word, at); flag = ""; return }
      sub(/^-+/, "", word); i = index(word, "="); flag = i ? "" : word
      if (i) set(substr(word, 1, i - 1), substr(word, i + 1), at) }
    $1 == "Environment" { n = words($3, word_at); for (k = 1; k <= n; k++) define(word_at[k]) }
    $1 == "File" { held = held " " $3; if (held !~ /^[^=]*= *"[^"]*$/) { define(held); held = "" } }
    $1 == "ExecStart" { n = words($3, word_at); reference = "[$][{][A-Za-z0-9_]+[}]"; first = 2
      if (word_at[1] ~ /sh$/ && word_at[2] ~ /^-.*c$/) { n = words(word_at[3], word_at); reference = "[$][{]?[A-Za-z0-9_]+[}]?" }
      if (word_at[1] ~ /(docker|podman|nerdctl)$/) { first = n + 1
        for (k = 2; k <= n; k++) if (word_at[k] ~ /^([^=]*\/)?etcd([:@][^\/]*)?$/ && (word_at[k - 1] !~ /^-[^=]*$/ || word_at[k - 1] ~ /^(--rm|-d)$/)) first = k + 1 }
      for (k = first; k <= n; k++) if (word_at[k] !~ /^[$][A-Za-z0-9_]+$/) take(word_at[k], $2)
        else { m = words(said[named(word_at[k])], part); for (j = 1; j <= m; j++) take(part[j], source[named(word_at[k])]) } }
    END { for (key in said) if (key ~ /^ETCD_[A-Z0-9_]+$/ && said[key] != "") { flag = tolower(substr(key, 6)); gsub(/_/, "-", flag)
        if (!(flag in flags)) flags[flag] = said[key] FS source[key] }
      for (key in flags) print key FS flags[key] }'
}

# Prints the settings of the unit $name, and adds it to the definitions.
of_unit() {
  stem=${name%.service} its_instance=''
  prefix=${stem%%@*}
  case $stem in *@*) its_instance=${stem#*@} ;; esac
  unit_files >"$help/units"
  [ -s "$help/units" ] || return 1
  unit_settings
  add_unit
}

add_unit() {
  is_enabled=no
  for folder in @UNIT_FOLDERS@; do
    for path in "$root$folder"/*.wants/"$name"; do if [ -L "$path" ] || [ -e "$path" ]; then is_enabled=yes; fi; done
  done
  printf '%s\t%s\t\n' "$name" "$is_enabled" >>"$help/definitions"
}

# Prints the settings of the etcd within k3s, if it has one, and adds it to the definitions.
of_k3s() { path=$(moved @K3S_CONFIG@) && of_yaml <"$root$path" | from "$path" | grep . && add_unit; }

# rancher_folder DISTRIBUTION UNIT: prints the data-dir of k3s or RKE2: its flag, or else the value in the last file that has it.
rancher_folder() {
  if [ ! -e "$root/etc/rancher/$1" ] && [ -z "$(files_of_unit "$2")" ]; then echo "@RANCHER@/$1" && return; fi
  {
    # Rancher writes JSON. A line with = is a flag for another program, as in etcd-arg.
    rancher_configs "$1" | while read -r path; do cat "$root$path" && echo; done | sed 's/data-dir=//g' | paths_after data-dir
    files_of_unit "$2" | texts | paths_after --data-dir
  } | sed -n -e 's#/*$##' -e '$p' | grep '^/' || echo "@RANCHER@/$1"
}

find_rancher() {
  k3s_folder=$(rancher_folder k3s k3s.service) rke2_folder=$(rancher_folder rke2 rke2-server.service)
  folders=$folders:$root$rke2_folder/bin
}

# Prints the place of a usual path on this host, where data-dir may have moved it.
moved() {
  case $1 in
    @RANCHER@/k3s/*) printf '%s\n' "$k3s_folder${1#@RANCHER@/k3s}" ;;
    @RANCHER@/rke2/*) printf '%s\n' "$rke2_folder${1#@RANCHER@/rke2}" ;;
    *) printf '%s\n' "$1" ;;
  esac
}

backwards() { awk '{ line[NR] = $0 } END { for (i = NR; i > 0; i--) print line[i] }'; }

ports_in() { tr ',' '\n' | sed -n 's#.*:\([0-9][0-9]*\)/* *$#\1#p'; }
client_ports() { awk -F "$tab" '$1 ~ /^(listen|advertise)-client-urls$/ && $2 != "" && !seen[$1]++ { print $2 }' "$1" | ports_in; }

# Prints the client ports of a definition, or nothing if its files tell nothing about etcd.
ports_of_definition() {
  # A container with its own network shares no port with any other etcd.
  if [ "$(field "$1" 5)" = own ]; then field "$1" 4 && return; fi
  client_ports "$help/definition.$1" | grep . || { said_in "$help/definition.$1" data-dir && echo 2379; }
}

# Prints the client ports of a process. Only root can read another user's environment, so its unit's files may have to tell.
ports_of_process() {
  client_ports "$help/process.$1" | grep . && return
  for its_unit in $(definition_named "$(unit_of "$1")"); do ports_of_definition "$its_unit"; done
}

share_a_port() { for one in $1; do for other in $2; do if [ "$one" = "$other" ]; then return 0; fi; done; done && return 1; }

# Whether two definitions can run at the same time. Two on one port are versions of the same etcd.
are_apart() {
  [ "$1" != "$2" ] || return 1
  set -- "$(ports_of_definition "$1")" "$(ports_of_definition "$2")"
  [ -n "$1" ] && [ -n "$2" ] && ! share_a_port "$1" "$2"
}

# may_run DEFINITION PID: whether the process may be the etcd of the definition, or have taken its place on its port.
may_run() {
  in_unit=$(definition_named "$(unit_of "$2")")
  [ "$in_unit" != "$1" ] || return 0
  if contains "$1" "$2"; then return 0; fi
  if [ "$1" = "$k3s_definition" ]; then is_embedded "$2"; return; fi
  if is_embedded "$2"; then return 1; fi
  set -- "$(ports_of_definition "$1")" "$(ports_of_process "$2")" "$1"
  # A process without client URLs listens on the default port.
  if is_container "$3" || { [ -n "$1" ] && [ -n "$2" ]; }; then share_a_port "$1" "${2:-2379}"; else [ -z "$in_unit" ]; fi
}

# A unit may start a container, but not if it only came with a package.
definition_of() {
  definition_named "$(unit_of "$1")" | grep . && return
  its_container=''
  for its_definition in $definitions; do if contains "$its_definition" "$1"; then its_container=$its_definition; fi; done
  for its_definition in $definitions; do
    if is_container "$its_definition" || [ "${its_container:+$(field "$its_definition" 2)}" = no ]; then continue; fi
    if may_run "$its_definition" "$1"; then echo "$its_definition" && return; fi
  done
  echo "$its_container"
}

process_of() {
  for its_pid in $reachable; do if [ "$(unit_of "$its_pid")" = "$(field "$1" 1)" ]; then echo "$its_pid" && return; fi; done
  for its_pid in $reachable; do if may_run "$1" "$its_pid"; then echo "$its_pid" && return; fi; done
}

take_definition() { own_definition=$1 first_pid=$(process_of "$1"); }
is_given_unit() { [ -n "$1" ] && with_ending "$given_units" | grep -q -x -F -e "$1"; }

# Chooses the etcd that --unit or --data-dir names, if they name one of this host.
choose_named() {
  for pid in $reachable; do if is_given_unit "$(unit_of "$pid")"; then first_pid=$pid && return; fi; done
  for number in $definitions; do if is_given_unit "$(field "$number" 1)"; then take_definition "$number"; return 0; fi; done
  [ -n "$given_data_dir" ] || return 1
  for pid in $reachable; do if locate_data "$pid" '' && is_called "$given_data_dir"; then first_pid=$pid && return; fi; done
  for number in $definitions; do if locate_data '' "$number" && is_called "$given_data_dir"; then take_definition "$number"; return 0; fi; done
  return 1
}

# Chooses the etcd of k3s or the main definition, even if it is stopped. A unit that is not enabled may never have been used, so it yields to
# any process but that for events.
choose_main() {
  if [ -n "$k3s_definition" ] && { [ -n "$embedded_pids" ] || [ "$(field "$k3s_definition" 2)" = yes ]; }; then
    take_definition "$k3s_definition"
    return
  fi
  if [ -n "$main_definition" ]; then
    take_definition 1
    if [ -n "$first_pid" ] || [ "$(field 1 2)" = yes ]; then return; fi
    has_rival=''
    for pid in $reachable; do
      number=$(definition_of "$pid")
      if [ -z "$number" ] || ! is_for_events "$number"; then has_rival=yes; fi
    done
    [ -n "$has_rival" ] || return 0
  fi
  for pid in $reachable; do if share_a_port 2379 "$(ports_of_process "$pid")"; then first_pid=$pid && return; fi; done
  for pid in $reachable; do first_pid=$pid && return; done
}

# Chooses the processes that serve --endpoints, and the definition to use if there is none.
choose_by_endpoints() {
  by_port='' given_ports=$(printf '%s\n' "$given_endpoints" | ports_in)
  for pid in $reachable; do if ! is_embedded "$pid" && serves; then kept_pids=${kept_pids:+$kept_pids,}$pid; fi; done
  for number in $definitions; do
    if share_a_port "$given_ports" "$(ports_of_definition "$number")"; then by_port="$by_port$number "; fi
  done
  if [ -n "$by_port" ]; then own_definition=${by_port%% *}; fi
  if [ -z "$kept_pids" ] && { [ -z "$by_port" ] || has_word "$by_port" "${k3s_definition:-none}"; }; then
    for pid in $reachable; do if is_embedded "$pid"; then kept_pids=${kept_pids:+$kept_pids,}$pid; fi; done
  fi
  first_pid=${kept_pids%%,*}
}

# Chooses the etcd that the bundle describes: its processes, its definition, and the processes and definitions that are another etcd's.
choose_instance() {
  kept_pids='' first_pid='' own_definition=${definitions:+1} strangers='' other_pids='' other_definitions='' other_pods='' is_secondary=''
  unit='' container='' engine='' inside='' cpu_file='' defined_by='' own_pod=''
  find_candidates
  if [ -n "$given_instance" ]; then
    choose_given
    kept_pids=$first_pid
  elif [ -n "$given_endpoints" ]; then
    choose_by_endpoints
  else
    choose_named || choose_main
    # Other members of its cluster on this host are kept too.
    kept_pids=$first_pid
    if [ -n "$first_pid" ] && said_in "$help/process.$first_pid" initial-cluster; then
      token=$value
      for pid in $reachable; do
        if [ "$pid" != "$first_pid" ] && said_in "$help/process.$pid" initial-cluster && [ "$value" = "$token" ]; then kept_pids=$kept_pids,$pid; fi
      done
    fi
  fi
  if [ -n "$first_pid" ]; then own_definition=$(definition_of "$first_pid"); fi
  if is_embedded "${first_pid:-none}"; then embedded=yes; fi
  : >"$help/server"
  for pid in $(printf '%s\n' "$kept_pids" | tr ',' ' '); do
    at=$root/proc/$pid
    from "process $pid" <"$help/process.$pid" >>"$help/server"
    look_at_group
  done
  for pid in $pids; do
    case ,$kept_pids, in *,"$pid",*) continue ;; esac
    strangers="$strangers $pid"
    if [ -n "$kept_pids" ] || { [ -n "$own_definition" ] && ! may_run "$own_definition" "$pid"; }; then other_pids="$other_pids $pid"; fi
  done
  [ -n "$own_definition" ] || return 0
  defined_by=$(field "$own_definition" 1) own_pod=$(field "$own_definition" 3)
  if is_container "$own_definition"; then defined_by='' container=$(field "$own_definition" 4) engine=docker; fi
  for number in $definitions; do
    are_apart "$own_definition" "$number" || continue
    other_definitions="$other_definitions $number" other_pods="$other_pods $(field "$number" 3)"
    if [ "$number" = "$main_definition" ]; then is_secondary=yes; fi
  done
}
