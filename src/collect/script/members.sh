# Sets the placeholders for the other members. They are set up like this host's member, so they are expected at its ports.
# shellcheck disable=SC2034 # the rows use them
find_ports() {
  http_like='' metrics_like='' own_peer='' peer_ca='' peer_cert='' peer_key='' cluster='' closed_http=''
  members='' members_http='' members_v2='' members_metrics='' members_peer=''
  if [ -n "$this_host_only" ]; then return; fi
  cluster=yes members=${url:+${url%%://*}://MEMBERS}
  if [ -n "$has_separate_http" ]; then
    http_like=$(open_port listen-client-http-urls)
    metrics_like=${http_like:-$(open_port listen-metrics-urls)}
    members_http=${http_like:+${http_like%%://*}://MEMBERS-HTTP} members_metrics=${metrics_like:+${metrics_like%%://*}://MEMBERS-METRICS}
  else
    members_http=${members:+$members-HTTP} members_metrics=${members:+$members-METRICS}
  fi
  if setting enable-v2 && [ "$value" = true ]; then members_v2=$members_http; fi
  if [ -z "$members_metrics" ]; then closed_http=@CLOSED_HTTP@; fi
  find_peer_access || own_peer=''
  members_peer=${own_peer:+${own_peer%%://*}://MEMBERS-PEER}
}

# Prints the first URL of a listen setting that other hosts can reach.
open_port() {
  setting "$1" || return 0
  printf '%s\n' "$value" | tr ',' '\n' | tr -d ' ' | sed -e '/^http/!d' -e '\#//localhost:#d' -e '\#//127\.#d' -e '\#//\[::1\]:#d' -e 's#/*$##' | head -n 1
}

# Finds the peer URL of this host's member and the certificate that it shows to its peers. Fails if they would refuse a request from here,
# since they log each refusal.
find_peer_access() {
  if [ -n "$given_endpoints" ] && [ -z "$kept_pids" ]; then return 1; fi
  setting initial-advertise-peer-urls || return 1
  own_peer=$(printf '%s\n' "$value" | tr ',' '\n' | tr -d ' ' | sed -e '/^http/!d' -e 's#/*$##' | head -n 1)
  case $own_peer in https://*) ;; *) return 0 ;; esac
  # Peers compare the address of a connection with the names in its certificate.
  at=$root/proc/$first_pid
  if has_own_network; then return 1; fi
  for pair in peer-client peer; do
    setting "$pair-cert-file" && reached && peer_cert=$value && setting "$pair-key-file" && reached && peer_key=$value && break
  done
  setting peer-trusted-ca-file && reached && peer_ca=$value && [ -n "$peer_key" ] && [ -r "$root$peer_key" ] && ! is_beyond_curl "$peer_cert"
}

# Functions for the awk programs below, which take URLs apart.
of_urls='
function host_of(u) { sub(/.*:\/\//, "", u); sub(/:[0-9]+$/, "", u); return u }
function port_of(u) { sub(/.*:/, "", u); return u }
function with_host(u, h) { return substr(u, 1, index(u, "://") + 2) h ":" port_of(u) }
function is_loopback(h) { return h == "localhost" || h ~ /^127\./ || h == "[::1]" }
function is_local(h) { return is_loopback(h) || index(own, " " h " ") }
function is_other_peer(u) { return own_peer != "" && u != "" && (host_of(u) != host_of(own_peer) && !is_loopback(host_of(u)) || port_of(u) != port_of(own_peer)) }
'

with_urls() { its_text=$1 && shift && awk -v scheme="${url%%://*}" -v port="$client_port" -v own=" $own_hosts " -v own_peer="$own_peer" "$@" "$of_urls$its_text"; }

# Writes a line with the client URL and the peer URL of each other member to $help/members; - stands for a missing one. This host's files
# may name former members, so they count only if its own member gives no list and is in trouble.
find_members() {
  if [ -n "$looked" ]; then return; fi
  own_hosts=$(own_hosts | tr '\n' ' ')
  : >"$help/members"
  if [ -n "$listed" ]; then
    looked=yes
    in_list <"$listed" | head -n @MOST_MEMBERS@ >"$help/members"
  elif [ "$its_when" = unserved ] || [ -n "$stalled" ] || [ -z "$has_version" ]; then
    looked=yes
    for who in clients api_server logs settings; do
      named=$(named_by $who | tr ',' '\n' | beside_own | LC_ALL=C sort -u | head -n @MOST_MEMBERS@)
      if [ -n "$named" ]; then break; fi
    done
    peers=$(members_in_logs | tr '\n' ' ')
    # shellcheck disable=SC2016 # the fields of awk
    printf '%s\n' "$named" | with_urls '/./ { n = split(peers, peer, " "); its = "-"
      for (i = n; i > 0; i--) if (host_of(peer[i]) == host_of($0) && is_other_peer(peer[i])) its = peer[i]
      # Logs and files keep URLs from before TLS was turned on.
      if (own_peer ~ /^https/) sub(/^http:/, "https:", its)
      if (scheme == "https") sub(/^http:/, "https:")
      print $0, its }' -v peers="${peers:-$(initial_peers | tr '\n' ' ')}" >"$help/members"
  fi
}

# Prints the other members of a member list. A URL that several members advertise is a service in front of them. The URLs become arguments,
# so they may have only a host and a port.
in_list() {
  # shellcheck disable=SC2016 # the fields of awk
  with_urls '
    function urls(text, into,  n, i, part, count) { sub(/"\].*/, "", text); n = text ~ /^"/ ? split(substr(text, 2), part, "\",\"") : 0
      for (i = 1; i <= n; i++) { sub(/\/*$/, "", part[i]); if (part[i] ~ /^https?:\/\/([A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\]):[0-9]+$/) into[++count] = part[i] }
      return count }
    /"peerURLs":\[/ { n = split($0, text, /"peerURLs":\[/)
      for (m = 2; m <= n; m++) { peer[m] = urls(text[m], found) ? found[1] : ""; at = index(text[m], "\"clientURLs\":[")
        count[m] = at ? urls(substr(text[m], at + 14), found) : 0
        for (i = 1; i <= count[m]; i++) { client[m, i] = found[i]; advertised[found[i]]++ } }
      for (m = 2; m <= n; m++) { best = "-"; rank = 4; is_endpoint = 0
        for (i = 1; i <= count[m]; i++) { u = client[m, i]; h = host_of(u)
          if (h == "0.0.0.0" || h == "[::]") { if (peer[m] == "") continue; u = with_host(u, host_of(peer[m])) }
          else if (advertised[u] > 1 || is_loopback(h) && !is_local(host_of(peer[m]))) continue
          if (is_local(host_of(u)) && port_of(u) == port) is_endpoint = 1
          its = 2 * is_loopback(host_of(u)) + (index(u, scheme) != 1); if (its < rank) { rank = its; best = u } }
        line = (is_endpoint ? "-" : best) " " (is_other_peer(peer[m]) ? peer[m] : "-")
        if (line != "- -") print line }
      exit }'
}

# member_urls VARIABLE PLACEHOLDER: prints the index and the URL of each other member at the port that the variable stands for. A command
# without certificates would fail at a port with TLS, and etcd would log that.
member_urls() {
  case $1 in members_http | members_v2) like=$http_like ;; members_metrics) like=$metrics_like ;; *) like='' ;; esac
  # shellcheck disable=SC2016 # the fields of awk
  with_urls '{ u = $column; if (u == "-" || like != "" && is_local(host_of(u))) next
    if (like != "") u = with_host(like, host_of(u))
    if (placeholder ~ /^https:/ || u !~ /^https:/) print NR, u }' \
    -v column="$([ "$1" = members_peer ] && echo 2 || echo 1)" -v like="$like" -v placeholder="$2" <"$help/members"
}

named_by() {
  case $1 in
    clients) if client endpoints; then printf '%s\n' "$value"; fi ;;
    api_server) api_server_flag etcd-servers ;;
    logs) members_in_logs | at_client_port ;;
    settings) initial_peers | at_client_port ;;
  esac
}

initial_peers() { if setting initial-cluster; then printf '%s\n' "$value" | tr ',' '\n' | sed -n 's/^[^=]*=//p'; fi; }

# Prints the names and addresses of this host, from its URLs and the kernel's routing table.
own_hosts() {
  for name in initial-advertise-peer-urls advertise-client-urls listen-client-urls; do setting $name && printf '%s\n' "$value" | tr ',' '\n' | hosts; done
  printf '%s\n' "$urls" | hosts
  awk '/\/32 host LOCAL/ { print held } { held = $NF }' "$root/proc/net/fib_trie" 2>/dev/null
}

hosts() { sed -e 's#.*://##' -e 's#/*$##' -e 's#:[0-9][0-9]*$##'; }

# Keeps the URLs that do not point to this host's etcd.
beside_own() {
  awk -v scheme="${url%%://*}" -v port="$client_port" -v own=" $own_hosts " "$of_text"'{ at = bare($0); sub(/\/*$/, "", at); if (at == "") next
    if (at !~ /:\/\//) at = scheme "://" at
    host = at; sub(/.*:\/\//, "", host); its_port = host; sub(/.*:/, "", its_port); sub(/:[0-9]+$/, "", host)
    is_here = host == "localhost" || host ~ /^127\./ || host == "[::1]" || index(own, " " host " ")
    if (!is_here || its_port != port) print at }'
}

# Turns peer URLs into client URLs with the local client port. A member with peer TLS rejects plain HTTP and logs that as an error.
at_client_port() { if [ -n "$client_port" ]; then sed "$if_guessed" | hosts | sed -e "s#^#${url%%://*}://#" -e "s#\$#:$client_port#"; fi; }

# Prints the peer URLs of members that etcd's log shows as added and not removed. IDs are never reused, so the order does not matter.
members_in_logs() {
  cat "$work/nodes/$node"/journal/*.log "$work/nodes/$node"/logs/*.log 2>/dev/null | grep -e 'added member' -e 'added local member' -e 'removed member' |
    awk '{ n = split($0, word, /["\\, ]+/); id = ""; urls = ""
        for (i = 1; i < n; i++) if (word[i] ~ /-peer-id$/) { id = word[i + 2]; break }
        for (i = 1; i < n && id == ""; i++) if (word[i] == "member") id = word[i + 1]
        if (id !~ /^[0-9a-f]+$/) next
        if (/removed member/) { gone[id] = 1; next }
        for (i = 1; i <= n; i++) if (word[i] ~ /:\/\//) { sub(/^\[/, "", word[i]); sub(/[]}]+$/, "", word[i]); urls = urls word[i] "\n" }
        peers[id] = urls }
      END { for (id in peers) if (!(id in gone)) printf "%s", peers[id] }'
}

