# ---------------------------------------------------------------- 5 Finding etcd: settings are lines NAME<tab>VALUE<tab>FROM; the first one wins

tab=$(printf '\t') newline='
'

# Functions shared by the awk programs below: they trim blanks and quotes, and parse `name: value`.
of_text='
function bare(s) { gsub(/^[ \t\r]+|[ \t\r]+$/, "", s); return s }
function plain(s,  f) { s = bare(s); f = substr(s, 1, 1)
  if (length(s) > 1 && (f == "\"" || f == "\047") && substr(s, length(s)) == f) s = substr(s, 2, length(s) - 2)
  return s }
function scalar(line,  i) { sub(/ #.*/, "", line); nested = line ~ /^[ \t]/; line = bare(line); i = index(line, ":")
  name = substr(line, 1, i - 1); value = bare(substr(line, i + 1))
  if (!i || name !~ /^[A-Za-z0-9_-]+$/ || value ~ /^\/\//) return 0
  value = plain(value); return 1 }
'

# Parses `--name=value`, `--name value` and `-name value`, given one word per line.
of_flags() {
  awk '!/^-/ { if (name != "") { print name "\t" $0; name = "" } next }
       { name = ""; sub(/^-+/, ""); i = index($0, "="); if (i) print substr($0, 1, i - 1) "\t" substr($0, i + 1); else name = $0 }'
}

# Parses lines like `PREFIX_DATA_DIR=value`.
of_variables() {
  awk -v prefix="$1" "$of_text"'{ line = bare($0); sub(/^export /, "", line); i = index(line, "="); name = bare(substr(line, 1, i - 1))
    if (!i || index(name, prefix) != 1) next
    name = tolower(substr(name, length(prefix) + 1)); gsub(/_/, "-", name); value = plain(substr(line, i + 1))
    if (name != "" && value != "") print name "\t" value }'
}

# Parses etcd's configuration file.
of_yaml() {
  awk "$of_text"'
    function ends_list() { if (list != "") print open "\t" list; list = "" }
    function add(s) { list = list (list == "" ? "" : ",") plain(s) }
    /^[ \t]*- / && open != "" { sub(/ #.*/, ""); sub(/^[ \t]*- /, ""); add($0); next }
    scalar($0) { ends_list()
      if (!nested) section = name
      before = !nested || section == "client-transport-security" ? "" : section == "peer-transport-security" ? "peer-" : "no"
      open = before == "no" || value != "" ? "" : before name
      if (before == "no" || value == "") next
      if (value ~ /^\[.*\]$/) { n = split(substr(value, 2, length(value) - 2), item, ","); for (i = 1; i <= n; i++) add(item[i]); value = list; list = "" }
      print before name "\t" value }
    END { ends_list() }'
}

# Parses the flags in a pod manifest.
of_manifest() {
  sed -n -e "s/^ *- [\"']*\\(--[^= ]*=.*\\)\$/\\1/p" | sed -e "s/[\"' ]*\$//" | of_flags | backwards
}

# Appends the source to each line as the third field.
from() { awk -v from="$1" '{ print $0 "\t" from }'; }

# Sets $value and $from to the first value of a setting and its source.
setting() { said_in "$help/server" "$1"; }
client() { said_in "$help/client" "$1"; }
said_in() {
  line=''
  [ ! -s "$1" ] || line=$(awk -F "$tab" -v name="$2" '$1 == name && $2 != "" { print $2 FS $3; exit }' "$1")
  value=${line%%"$tab"*} from=${line#*"$tab"}
  [ -n "$value" ]
}

# Prints the engine and ID of the container in a control group's path.
container_in() {
  awk '{ path = $0; sub(/^[^:]*:[^:]*:/, "", path); n = split(path, part, "/")
    for (i = n; i > 0; i--) { id = part[i]; sub(/\.scope$/, "", id); engine = ""
      if (sub(/^docker-/, "", id)) engine = "docker"
      else if (sub(/^cri-containerd-|^crio-|^.*:cri-containerd:/, "", id)) engine = "cri"
      else if (sub(/^libpod-/, "", id)) engine = "podman"
      else if (sub(/^nerdctl-/, "", id)) engine = "nerdctl"
      else if (part[i - 1] == "docker") engine = "docker"
      else if (part[i - 1] == "default") engine = "nerdctl"
      else if (path ~ /kubepods/) engine = "cri"
      if (engine != "" && length(id) == 64 && id ~ /^[0-9a-f]+$/) { print engine, substr(id, 1, 12); exit } } }'
}

# Prints the folder of a process's executable, since etcdctl is often installed next to etcd. Only processes of root and the current user are
# trusted: another user could plant a program there for root to run.
folder_of_program() {
  case $(stat -c %u "$at" 2>/dev/null) in 0 | "$(id -u)") ;; *) return 1 ;; esac
  [ -z "$({ container_in <"$at/cgroup"; } 2>/dev/null)" ] || return 1
  its_program=$(readlink "$at/exe" 2>/dev/null) && printf '%s\n' "$root${its_program%/*}"
}

# Finds etcd's processes in PID order. Those of k3s follow, unless it may be only a client of the former.
# Writes the settings of each to $help/process.PID.
find_processes() {
  of_name() { grep -lx -e "$1" "$root"/proc/[0-9]*/comm 2>/dev/null | sed -e 's#/comm$##' -e 's#.*/##' | sort -n; }
  embedded='' reachable='' pids=$(for pid in $(of_name etcd); do at=$root/proc/$pid && is_member && echo "$pid"; done)
  embedded_pids=''
  if [ -z "$pids" ] || [ -n "$k3s_definition" ]; then
    embedded_pids=$({ of_name k3s-server | grep . || of_name k3s; } | tr '\n' ' ')
    pids=$pids${embedded_pids:+ $embedded_pids}
  fi
  for pid in $pids; do
    at=$root/proc/$pid
    its_folder=$(folder_of_program) && folders=$folders:$its_folder
    if ! is_embedded "$pid"; then settings_of_process; fi >"$help/process.$pid"
    is_apart || reachable="$reachable $pid"
  done
}

# Whether a process runs in a separate network namespace outside any known container. Its addresses would reach other machines, or none.
is_apart() { has_own_network && [ -z "$({ container_in <"$at/cgroup"; } 2>/dev/null)" ]; }

has_own_network() {
  its_network=$(readlink "$at/ns/net" 2>/dev/null)
  own_network=$(readlink "$root/proc/self/ns/net" 2>/dev/null)
  [ -n "$its_network" ] && [ -n "$own_network" ] && [ "$its_network" != "$own_network" ]
}

# Whether a process is neither a zombie (`1234 (etcd) Z 1`) nor a proxy.
is_member() {
  case $(sed -e 's/.*) //' "$at/stat" 2>/dev/null) in [ZX]*) return 1 ;; esac
  case $(tr '\000' '\n' 2>/dev/null <"$at/cmdline" | sed -n 2p) in @NO_MEMBERS@) return 1 ;; esac
}

# Prints the settings in $help/yaml, or else those in the file $1: etcd reads nothing else if it has a configuration file.
with_config() { if [ -s "$help/yaml" ]; then cat "$help/yaml" && grep "^config-file$tab" "$1"; else cat "$1"; fi; }

# As in etcd, the last of equal flags counts, and flags override the environment.
settings_of_process() {
  {
    tr '\000' '\n' <"$at/cmdline" | sed 1d | of_flags | backwards >"$help/flags"
    tr '\000' '\n' <"$at/environ" | of_variables ETCD_ >>"$help/flags"
    # Only root can read another user's environment, but the unit's files may be open to all.
    cat "$at/environ" >/dev/null || cat "$help/of-unit.$(unit_of "$pid")" >>"$help/flags"
  } 2>/dev/null
  # Relative paths are resolved against the working directory of the process.
  below=$(readlink "$at/cwd" 2>/dev/null) && below=${below%/}/
  {
    config=$(sed -n "s/^config-file$tab//p" "$help/flags" | head -n 1 | cut -f 1)
    case $config in '' | /*) ;; *) config=$below$config ;; esac
    if [ -n "$config" ]; then { of_yaml <"$root$config" || of_yaml <"$at/root$config"; } 2>/dev/null; fi >"$help/yaml"
    with_config "$help/flags"
    # The default data directory is NAME.etcd.
    name=$(with_config "$help/flags" | sed -n "s/^name$tab//p" | head -n 1 | cut -f 1)
    printf 'data-dir\t%s\n' "${name:-default}.etcd"
  } | awk -F "$tab" -v OFS="$tab" -v below="$below" 'index(" @PATHS@ ", " " $1 " ") && $2 ~ /^[^\/]/ { $2 = below $2 } 1'
}

# Whether a process serves one of the given URLs: exactly, or by port if it listens on all addresses or either side is a host name.
serves() {
  own=$(sed -n -e "s/^listen-client-urls$tab//p" -e "s/^advertise-client-urls$tab//p" "$help/process.$pid" | cut -f 1)
  { printf '%s\n' "${own:-http://localhost:2379}" | tr ',' '\n' | sed 's/^/own /' && printf '%s\n' "$given_endpoints" | tr ',' '\n'; } |
    sed -e 's#[a-z]*://##' -e 's#/.*##' -e 's#\(own \)*.*@#\1#' | tr -d ' []' | awk '
      function host(s) { sub(/:[0-9]*$/, "", s); return s }
      function is_here(h) { return h == "localhost" || h == "127.0.0.1" || h == "::1" }
      function is_name(h) { return h !~ /^[0-9.]+$/ && h !~ /:/ }
      sub(/^own/, "") { own[++n] = $0; next }
      { for (i = 1; i <= n; i++) { p = own[i]; q = $0; sub(/.*:/, "", p); sub(/.*:/, "", q); a = host(own[i]); b = host($0)
          if (p == q && (a == b || a == "0.0.0.0" || a == "::" || a == "" || is_here(a) && is_here(b) || is_name(a) || is_name(b) && !is_here(b))) ok = 1 } }
      END { exit !ok }'
}

unit_of() { sed -n 's#.*/\([^/]*\.service\)$#\1#p' "$root/proc/$1/cgroup" 2>/dev/null | head -n 1; }
is_in_container() { [ -n "$({ container_in <"$root/proc/$1/cgroup"; } 2>/dev/null)" ]; }

# Whether a process has a root folder of its own.
is_inside() { is_in_container "$1" || case $(readlink "$root/proc/$1/root" 2>/dev/null) in '' | /) return 1 ;; esac }

# Finds the unit, the container and the cpu.stat file, which counts CPU throttling, from the control group.
look_at_group() {
  group=$at/cgroup
  if [ -z "$unit" ]; then unit=$(unit_of "$pid"); fi
  if [ -z "$unit" ] && [ -n "$embedded" ]; then unit=k3s.service; fi
  if [ -z "$container" ]; then
    found=$({ container_in <"$group"; } 2>/dev/null)
    container=${found#* } engine=${found% *}
  fi
  if [ -z "$inside" ] && is_inside "$pid"; then inside=$at/root; fi
  if [ -z "$cpu_file" ]; then
    # Prefer the CPU hierarchy of cgroup v1 to the unified one. A path outside this namespace's root cannot be resolved.
    of_cpu=$(sed -n -e 's#^[0-9]*:\([a-z_=]*,\)*cpu\(,[a-z_=]*\)*:/*#cpu/#p' "$group" 2>/dev/null | head -n 1)
    if [ -z "$of_cpu" ]; then of_cpu=$(sed -n 's#^0::/*##p' "$group" 2>/dev/null | head -n 1 | sed 's#^$#.#'); fi
    of_cpu=${of_cpu%/}
    case $of_cpu in *..*) ;; .) cpu_file=/sys/fs/cgroup/cpu.stat ;; ?*) cpu_file=/sys/fs/cgroup/$of_cpu/cpu.stat ;; esac
  fi
}

# Reads etcd's settings and the client settings from files.
read_files() {
  if [ -n "$kept_pids" ] && [ -z "$embedded" ]; then
    :
  elif [ -n "$own_definition" ]; then
    cat "$help/definition.$own_definition"
  else
    cat "$help/usual"
  fi >>"$help/server"
  {
    for path in @VARIABLES@; do [ -f "$root$path" ] && of_variables ETCDCTL_ <"$root$path" | from "$path"; done
    while read -r ca cert key; do
      ca=$(moved "$ca") cert=$(moved "$cert") key=$(moved "$key")
      if [ -e "$root$ca" ] && [ -e "$root$cert" ] && [ -e "$root$key" ]; then
        printf 'cacert\t%s\ncert\t%s\nkey\t%s\n' "$ca" "$cert" "$key" | from 'the usual place'
      fi
    done <<-END
	@CLIENT_FILES@
	END
    while read -r path; do of_patroni <"$root$path" | from "$path"; done <"$help/patroni"
  } 2>/dev/null | grep -v "^${is_secondary:+endpoints}$tab" >"$help/client"
}

note() { printf '%s\n' "$*" >>"$help/found"; }

# Translates one of etcd's paths to a path on the host, which can differ if etcd runs in a container.
reached() {
  if [ -n "$inside" ] && [ ! -e "$root$value" ]; then
    case $value in /*) if [ -e "$inside$value" ]; then value=$inside$value from="$from, in its container"; fi ;; esac
  fi
}

# Prints URLs that can be connected to, replacing wildcard addresses with 127.0.0.1.
local_urls() {
  printf '%s\n' "$1" | tr ',' '\n' | sed -e 's/^ *//' -e 's/ *$//' -e '/^$/d' -e '/^unix/d' -e "s#^\\([^:]*:[0-9]*\\)\$#$2://\\1#" \
    -e 's#//0\.0\.0\.0:#//127.0.0.1:#' -e 's#//\[::\]:#//127.0.0.1:#' -e 's#/$##'
}

# Finds the endpoints, certificates and tools for connecting to etcd.
find_ways() {
  scheme=http if_guessed=''
  if [ -n "$given_cacert$given_cert" ]; then scheme=https; fi
  if [ -n "$given_endpoints" ]; then
    value=$given_endpoints from=$endpoints_from
  elif [ -n "$kept_pids" ] && [ -z "$embedded" ] && { setting advertise-client-urls || setting listen-client-urls; }; then
    :
  elif client endpoints || setting advertise-client-urls || setting listen-client-urls; then
    :
  else
    value=http://127.0.0.1:2379 from="etcd's default" if_guessed='/^https:/d'
  fi
  ways_from=$from
  urls=$(local_urls "$value" "$scheme")
  # If etcd's settings show TLS on a port, plain HTTP would be refused.
  for port in $(tls_ports); do urls=$(printf '%s\n' "$urls" | sed "s#^http:\\(//.*:$port\\)\$#https:\\1#"); done
  endpoints=$(printf '%s\n' "$urls" | tr '\n' ',')
  endpoints=${endpoints%,}
  note "endpoints: $endpoints ($from)"
  find_http
  metrics_urls=$http_urls
  if [ -z "$given_endpoints" ] && setting listen-metrics-urls; then metrics_urls=$(local_urls "$value" http); fi
  ctl_cacert='' ctl_cert='' ctl_key='' cacert='' cert='' key='' barred='' denied=''
  case $endpoints$http_urls in *https://*) find_certificates ;; esac
  if [ "$ways_from" = "etcd's default" ] && may_have_tls; then barred=@NO_SCHEME@; fi
  if is_port_taken; then barred=@PORT_TAKEN@ metrics_urls=$http_urls; fi
  if [ -n "$denied$barred" ]; then note "${denied:-$barred}"; fi
  find_ctl
  find_container_variables
}

# Finds the URLs that serve /version and /health. With --listen-client-http-urls the client URLs serve only gRPC. Given endpoints that no
# local process serves may belong to another cluster.
find_http() {
  http_urls=$urls advertised=127.0.0.1 has_separate_http=''
  if [ -n "$given_endpoints" ] && [ -z "$kept_pids" ]; then return; fi
  # The server certificate covers the advertised host, but not necessarily 127.0.0.1.
  if setting advertise-client-urls; then advertised=$(printf '%s\n' "${value%%,*}" | hosts); fi
  setting listen-client-http-urls || return 0
  value=$(printf '%s\n' "$value" | awk -v host="${advertised##*@}" '{ gsub(/\/\/(0\.0\.0\.0|\[::\]):/, "//" host ":"); print }')
  http_urls=$(local_urls "$value" http) has_separate_http=yes
  note "HTTP: $(printf '%s' "$http_urls" | tr '\n' ',') ($from)"
}

# Prints the ports on which etcd uses only TLS, according to the settings of its processes.
tls_ports() {
  awk -F "$tab" '$1 ~ /^(listen|advertise)-client-urls$/ && $3 ~ /^process / { n = split($2, url, ",")
      for (i = 1; i <= n; i++) { port = url[i]; sub(/\/*$/, "", port); sub(/.*:/, "", port); if (url[i] ~ /^ *https:/) tls[port] = 1; else plain[port] = 1 } }
    END { for (port in tls) if (!(port in plain)) print port }' "$help/server"
}

# Whether port 2379 has a listener that may use TLS: any listener except an etcd with default client settings.
may_have_tls() {
  awk '$2 ~ /:094B$/ && $4 == "0A" { print "socket:[" $10 "]" }' "$root"/proc/net/tcp* 2>/dev/null | sort -u >"$help/listens"
  [ -s "$help/listens" ] || return 1
  for pid in $(printf '%s\n' "$kept_pids" | tr ',' ' '); do
    at=$root/proc/$pid
    if is_by_default && ! is_beside; then return 1; fi
  done
}

# Whether all settings of a process could be read and none sets a client URL or certificate.
is_by_default() {
  if [ -n "$embedded" ] || ! cat "$at/cmdline" "$at/environ" >/dev/null 2>&1; then return 1; fi
  config=$(awk -F "$tab" -v from="process $pid" '$3 != from || $2 == "" { next } $1 == "config-file" { print $2 }
    index(" @FOR_CLIENTS@ ", " " $1 " ") { print "no" }' "$help/server")
  case $config in no | *"$newline"*) return 1 ;; '') return 0 ;; esac
  if [ ! -f "$root$config" ]; then config=$at/root$config; else config=$root$config; fi
  [ -r "$config" ] && ! grep -q -e @OF_CLIENTS@ "$config"
}

# Whether another process also listens on that port.
is_beside() {
  for open in "$at"/fd/*; do readlink "$open"; done 2>/dev/null | sort -u >"$help/open"
  grep -q -v -x -F -f "$help/open" "$help/listens"
}

# Prints the DER encoding of the first certificate in a PEM file, in hexadecimal.
first_certificate() {
  sed -n '/BEGIN CERT/,/END CERT/p' "$1" 2>/dev/null | awk '/BEGIN/ { n++; next } /END/ { exit } n' | base64 -d 2>/dev/null | od -An -v -tx1 | tr -d ' \n'
}

# Whether curl cannot load the key of this client certificate. With NSS, as on CentOS 7, it knows only RSA keys; k3s and RKE2 issue EC keys.
is_beyond_curl() {
  for library in @NSS_CURL@; do [ -r "$root$library" ] || return 1; done
  program curl && has_word '/usr/bin/curl /bin/curl' "${file#"$root"}" && first_certificate "$root$1" | grep -q 06072a8648ce3d0201
}

# Whether a certificate has an extended key usage that excludes clients. Searches for the DER-encoded OIDs.
is_for_servers_only() {
  case $(first_certificate "$1") in
    *0603551d25*06082b06010505070302* | *0603551d25*0604551d2500*) return 1 ;;
    *0603551d25*) ;;
    *) return 1 ;;
  esac
}

# Whether opening a file fails for lack of permission.
is_denied() { { : <"$1"; } 2>&1 | grep -q 'ermission denied'; }

find_certificates() {
  server_ca='' client_ca='' of_this='' pair=server
  setting trusted-ca-file && server_ca=$value
  client cacert && client_ca=$value
  if [ -n "$client_ca" ] && { [ -z "$server_ca" ] || [ "$server_ca" = "$client_ca" ]; }; then of_this=yes; fi
  if [ -n "$of_this" ] && client cert && client key; then pair=client; fi
  if [ "$pair" = client ]; then client cert; else setting cert-file; fi && reached && is_for_servers_only "$root$value" && pair=''
  which_file cacert "$given_cacert" "$([ -n "$of_this" ] && echo client || echo server)" trusted-ca-file
  if [ -n "$given_cert$given_key" ]; then
    ctl_cert=$given_cert ctl_key=$given_key cert=$given_cert key=$given_key
    if [ -n "$cert" ]; then note "cert: $cert (flag)"; fi
    if [ -n "$key" ]; then note "key: $key (flag)"; fi
  elif [ -n "$pair" ]; then
    which_file cert '' "$pair" cert-file
    which_file key '' "$pair" key-file
  fi
  if { setting trusted-ca-file || setting client-cert-auth; } && [ "$value" != false ]; then
    if [ -z "$cert" ]; then barred=@NO_CERTIFICATE@; fi
    if [ -n "$given_cert" ] && is_for_servers_only "$root$given_cert"; then barred=@FOR_SERVERS@; fi
  fi
  if [ -n "$key" ] && is_denied "$root$key"; then denied="$key cannot be read by this user"; fi
}

# which_file NAME GIVEN client|server SETTING: sets the path of a TLS file as seen by etcdctl in a container, and as seen from the host.
which_file() {
  value=$2 from=flag
  if [ -z "$value" ]; then if [ "$3" = client ]; then client "$1"; else setting "$4"; fi || return 0; fi
  raw=$value
  if [ -z "$2" ]; then reached; fi
  note "$1: $value ($from)"
  case $1 in
    cacert) ctl_cacert=$raw cacert=$value ;;
    cert) ctl_cert=$raw cert=$value ;;
    key) ctl_key=$raw key=$value ;;
  esac
}

# Finds the command prefix that runs etcdctl in etcd's container, if the host has no etcdctl.
find_ctl() {
  enter='' cri='' cri_file=''
  if [ -n "$container" ] && [ -n "$kept_pids" ] && ! program etcdctl; then
    case $engine in
      cri)
        if can_ask crictl; then
          enter="crictl exec $container" cri=yes
        elif can_ask k3s; then
          enter="k3s crictl exec $container" cri=yes
        elif can_ask nerdctl; then
          enter="nerdctl -n k8s.io exec $container"
        elif can_ask docker; then
          enter="docker exec $container"
        fi
        ;;
      *) if can_ask "$engine"; then enter="$engine exec $container"; fi ;;
    esac
  fi
  if [ -n "$enter" ]; then note "etcdctl: in the container, by $enter"; else ctl_cacert=$cacert ctl_cert=$cert ctl_key=$key; fi
  if [ -n "$cri" ] && [ -r "$root$(moved @RKE2_CRICTL@)" ]; then cri_file=$(moved @RKE2_CRICTL@); fi
}

# Finds the units whose journal is etcd's log, its supervisors, the data directory and the log files.
find_logs() {
  own_units=$unit
  if [ -z "$own_units" ]; then case $defined_by in /*) ;; *) own_units=$defined_by ;; esac fi
  # A unit of the usual name that was not chosen is another etcd's.
  if [ -z "$own_units$container" ] && [ -z "$(definition_named etcd.service)" ]; then own_units=etcd; fi
  log_units=${given_units:-$own_units}
  others=''
  while read -r folder name; do
    if [ -d "$root$(moved "$folder")" ]; then others="$others $name"; fi
  done <<-END
	@SUPERVISORS@
	END
  # shellcheck disable=SC2034 # a row uses it
  case $others in *kubelet*) kubelet_unit=kubelet ;; *) kubelet_unit='' ;; esac
  # Skip a supervisor that is etcd's own unit: its journal is already collected.
  for name in $log_units; do others=$(printf '%s \n' "$others" | sed "s/ $(unit_name "$name") / /"); done
  # shellcheck disable=SC2086 # a name a line
  others=$(printf '%s\n' $others @CLIENTS@)
  find_data
  own_files=$given_logs
  if [ -z "$own_files" ]; then own_files=$(own_logs); fi
  if [ -n "$own_files" ]; then note "log: $(printf '%s\n' "$own_files" | sed '$!s/$/,/' | tr '\n' ' ' | sed 's/ $//')"; fi
}

# Prints the data directories of an etcd that was started by hand, most recently written first. Searches two levels below each local mount
# point and usual folder. Network file systems are skipped, because they can hang.
# shellcheck disable=SC2317 # briefly runs it
left_data() {
  others=$(awk 'index(" @ON_DISKS@ ", " " $3 " ") == 0 { printf " %s", $2 }' "$root/proc/self/mounts")
  disks=$(awk 'index(" @ON_DISKS@ ", " " $3 " ") && $2 !~ /^\/(proc|sys|dev|run)(\/|$)/ { print $2 }' "$root/proc/self/mounts")
  is_elsewhere() { case " /proc /sys /dev /run $others" in *" ${1#"$root"} "*) ;; *) return 1 ;; esac; }
  for top in '' @TOPS@ $disks; do
    top=$root${top%/}
    for folder in "$top" "$top"/*; do
      if is_elsewhere "$folder" || [ -L "$folder" ] || [ ! -d "$folder" ]; then continue; fi
      for inner in "$folder" "$folder"/*; do
        if ! is_elsewhere "$inner" && [ -d "$inner/member/wal" ]; then printf '%s\n' "$inner/member/wal"; fi
      done
    done
  done | sort -u | while read -r wal; do printf '%s %s\n' "$(stat -c %Y "$wal")" "$wal"; done | sort -rn |
    sed -e 's/^[0-9]* //' -e 's#/member/wal$##' -e "s#^$root##"
}

# Prints the etcd log next to or inside the data directory. Prefers one named after the directory, then the most recently written.
left_log() {
  own=${data_dir##*/}
  own=${own%.etcd}
  for path in "$root${data_dir%/*}"/*.log* "$root${data_dir%/*}"/nohup.out "$root$data_dir"/*.log* "$root$data_dir"/nohup.out; do
    case $path in *.gz) continue ;; esac
    if [ -f "$path" ] && head -c 16384 "$path" | grep -q @LOG_SAYS@; then
      case ${path##*/} in *"$own"*) named=1 ;; *) named=0 ;; esac
      printf '%s %s %s\n' "$named" "$(stat -c %Y "$path")" "${path#"$root"}"
    fi
  done 2>/dev/null | sort -rn | sed -n -e 's/^[0-9]* [0-9]* //' -e 1p
}

unit_name() { file_name "${1%.service}"; }

# Sorts logs oldest first. In kubelet logs the number counts starts and rotated parts have a date suffix; in syslog a higher number is older.
by_age() {
  awk -F / '{ name = $NF; folder = substr($0, 1, length($0) - length(name)); sub(/\.gz$/, "", name); age = 2000000000; part = ""
      if (name ~ /^[0-9]+\.log/) { age = name + 0; part = name; sub(/^[0-9]+\.log/, "", part); if (part == "") part = "~" }
      else { n = split(name, word, /[.-]/); d = word[n]; if (d ~ /^[0-9]+$/) age = length(d) < 6 ? -d : d - 2147483647 }
      print folder "\t" age "\t" part "\t" $0 }' | sort -t "$tab" -k 1,1 -k 2,2n -k 3,3 | cut -f 4 | tail -n @MOST_FILES@
}

# Prints the logs of containers, except those of another etcd's pod. The kubelet appends the node to a pod's name, so the longest name decides.
container_logs() {
  for path in "$root@PODS@"/*_"$1"_*/"$1"/*.log* "$root@PODS@"/*_"$1"-*_*/"$1"/*.log*; do
    case $path in *.tmp) ;; *) if [ -e "$path" ]; then printf '%s\n' "${path#"$root"}"; fi ;; esac
  done | by_age | awk -F _ -v own="$own_pod" -v others="$other_pods" '
    function fit(name) { return name != "" && index($2, name "-") == 1 ? length(name) : 0 }
    { n = split(others, other, " "); for (i = 1; i <= n; i++) if (fit(other[i]) > fit(own)) next; print }'
}

system_logs() {
  for base in @SYSTEM@; do
    [ -e "$root/var/log/$base" ] || continue
    for path in "$root/var/log/$base" "$root/var/log/$base"[.-]*[0-9]*; do
      if [ -e "$path" ]; then printf '%s\n' "${path#"$root"}"; fi
    done | by_age
    break
  done
}

own_logs() {
  told_logs >"$help/told"
  if [ ! -s "$help/told" ] && [ -z "$kept_pids" ] && [ -n "$data_dir" ]; then left_log; else cat "$help/told"; fi
}

told_logs() {
  setting log-outputs || setting log-output || value=''
  {
    # The files that its output is redirected to, as in `nohup etcd >etcd.log 2>&1 &`.
    if [ -z "$embedded" ]; then
      for number in 2 1; do readlink "$root/proc/$first_pid/fd/$number" 2>/dev/null | grep -v '[[:space:]]'; done
    fi
    printf '%s\n' "$value" | tr ',' '\n' | tr -d ' '
    if [ -z "$is_secondary" ]; then printf '%s\n' @OWN@; fi
  } | grep '^/' | grep -v '^/dev/' | awk '!seen[$0]++' | while read -r path; do
    if [ -e "$root$path" ]; then printf '%s\n' "$path"; fi
  done
}

