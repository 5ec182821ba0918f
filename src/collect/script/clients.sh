# Finds an API server in the first of these that names etcd's servers: its command line, its manifest, its unit, its environment files.
# shellcheck disable=SC2034 # the rows use them
find_api_server() {
  api_server='' api_server_flags='' ca_for_api_server='' sees_processes=''
  if [ -e "$root/proc/1" ]; then sees_processes=yes; fi
  {
    grep -lx kube-apiserver "$root"/proc/[0-9]*/comm | sed -e 's#comm$#cmdline#' -e "s#^$root##"
    for folder in @MANIFESTS@; do printf '%s\n' "$folder/kube-apiserver.yaml"; done
    for folder in @UNIT_FOLDERS@; do printf '%s\n' "$folder/kube-apiserver.service"; done
    printf '%s\n' @API_SERVERS@
  } 2>/dev/null >"$help/named"
  while read -r path; do
    if [ -f "$root$path" ]; then api_server_flags=$({ etcd_flags <"$root$path"; } 2>/dev/null); fi
    if [ -n "$(api_server_flag etcd-servers)" ]; then api_server=$path && break; fi
    api_server_flags=''
  done <"$help/named"
  api_server_cert=$(api_server_file etcd-certfile) api_server_ca=$(api_server_file etcd-cafile)
  # An API server of another etcd need not have a certificate that this one accepts.
  setting advertise-client-urls || return 0
  api_server_flag etcd-servers | tr ',' '\n' | awk -v urls="$value" "$of_urls"'{ n = split(urls, url, ",")
      for (i = 1; i <= n; i++) if (url[i] == $0 || is_loopback(host_of($0)) && port_of(url[i]) == port_of($0)) is_own = 1 }
    END { exit !is_own }' || return 0
  if setting trusted-ca-file; then reached && ca_for_api_server=$value; fi
}

# Prints the known flags for etcd; others can hold secrets. A value with a variable in it is left out, because that is defined elsewhere.
etcd_flags() {
  tr '\000' ' ' | sed '/^[ 	]*#/d' | tr -s '"\047\134 \t\r' '[\n*]' | of_flags |
    awk -F "$tab" 'index(" @API_SERVER_FLAGS@ ", " " $1 " ") { value[$1] = $2 }
      END { for (name in value) if (value[name] != "" && value[name] !~ /[$]/) print name "\t--" name "=" value[name] }' | sort | cut -f 2
}

api_server_flag() { printf '%s\n' "$api_server_flags" | sed -n "s/^--$1=//p"; }

# Prints the path on this host of a file that a flag names. It may exist only in the API server's container.
api_server_file() {
  path=$(api_server_flag "$1" | grep '^/') || return 0
  if [ ! -e "$root$path" ] && [ -e "$root${api_server%/cmdline}/root$path" ]; then path=${api_server%/cmdline}/root$path; fi
  printf '%s\n' "$path"
}

# Writes the paths of Patroni's configuration files to $help/patroni, and finds its log files. The last argument of its process is such a file.
# shellcheck disable=SC2034 # the rows use them
find_patroni() {
  patroni_pid='' config='' patroni_units='' patroni_logs=''
  grep -lx -e patroni -e 'python.*' "$root"/proc/[0-9]*/comm 2>/dev/null | sed -e 's#/comm$##' -e 's#.*/##' >"$help/named"
  while read -r pid; do
    { tr '\000' '\n' <"$root/proc/$pid/cmdline"; } 2>/dev/null | head -n 3 | grep -q -E '(^|/)patroni(\.py)?$' || continue
    patroni_pid=$pid config=$(tr '\000' '\n' <"$root/proc/$pid/cmdline" | tail -n 1)
    case $config in /*) ;; *) config=/proc/$pid/cwd/$config ;; esac
    break
  done <"$help/named"
  for path in ${config:+"$config"} @PATRONI@; do
    if [ -f "$root$path" ] && [ -r "$root$path" ] && [ -s "$root$path" ]; then printf '%s\n' "$path"; fi
  done >"$help/patroni"
  if [ -z "$patroni_pid" ] && [ ! -s "$help/patroni" ]; then return; fi
  patroni_units='patroni*'
  folder=$(while read -r path; do patroni_log_folder <"$root$path"; done <"$help/patroni" | head -n 1)
  patroni_logs=$(existing ${folder:+"$folder/patroni.log.1" "$folder/patroni.log"})
  if [ -z "$patroni_logs" ] && [ -n "$patroni_pid" ]; then
    path=$(for number in 2 1; do readlink "$root/proc/$patroni_pid/fd/$number"; done 2>/dev/null | grep '^/' | grep -v -e '[[:space:]]' -e '^/dev/' | head -n 1)
    patroni_logs=$(existing ${path:+"$path"})
  fi
  patroni_logs=${patroni_logs:-$(existing @PATRONI_LOGS@)}
}

existing() { for path; do if [ -e "$root$path" ]; then printf '%s\n' "$path"; fi; done; }

patroni_log_folder() {
  unfolded | awk "$of_text"'scalar($0) { if (!nested) section = name; else if (section == "log" && name == "dir" && value ~ /^\//) { sub(/\/*$/, "", value); print value } }'
}

# Rewrites each section that stands on one line, `etcd3: {hosts: a, protocol: https}`, with a line for each setting.
unfolded() {
  awk "$of_text"'scalar($0) && !nested && value ~ /^[{].*[}]$/ { n = split(substr(value, 2, length(value) - 2), part, ","); $0 = name ":"
    for (i = 1; i <= n; i++) $0 = $0 (index(part[i], ": ") ? "\n  " : ",") bare(part[i]) } 1'
}

# Parses the etcd section of Patroni's configuration.
of_patroni() {
  unfolded | awk "$of_text"'
    function add(s,  n, i, part) { sub(/^\[/, "", s); sub(/\]$/, "", s); gsub(/["\047]/, "", s)
      n = split(s, part, ","); for (i = 1; i <= n; i++) hosts[++count] = bare(part[i]) }
    (section == "etcd" || section == "etcd3") && in_hosts && /^[ \t]*- / { line = bare($0); add(plain(substr(line, 3))); next }
    scalar($0) { if (!nested) { section = name; in_hosts = 0; next }
      if (section != "etcd" && section != "etcd3") next
      in_hosts = name == "hosts"
      if (value == "") next
      if (name == "host" || name == "hosts" || name == "url") add(value)
      if (name == "protocol") scheme = value
      if (name == "cacert" || name == "cert" || name == "key") print name "\t" value }
    END { if (scheme == "") scheme = "http"
      for (i = 1; i <= count; i++) urls = urls (i > 1 ? "," : "") (hosts[i] ~ /:\/\// ? hosts[i] : scheme "://" hosts[i])
      if (count) print "endpoints\t" urls }'
}

