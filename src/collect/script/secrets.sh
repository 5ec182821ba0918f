# ---------------------------------------------------------------- 2 Redaction

# Redacts the quoted or traced text that follows the name of a key, value, password or token. A quote can be part of the text, as in any JSON
# value; the number of backslashes before it decides. Unclosed text is redacted to the end of its line. If the line after a name may hold the
# secret, that whole line is removed. If a log driver split a line, each piece is scanned together with the end of the previous one: \002 marks
# the start of that context and \001 the start of the piece.
# shellcheck disable=SC2016 # dollars are awk's
behind_names='
function bare(s) { sub(/\\+$/, "", s); return s }
function slashes(s) { return match(s, /\\+$/) ? RLENGTH : 0 }
function last_of(s) { return length(s) > 200 ? substr(s, length(s) - 199) : s }

# What a name says of the text behind it: key, value, password, token, or nothing. Lines of a log have few names.
function kind_of(name, text,  kind) {
  if (!(name in kinds)) kinds[name] = class_of(name)
  kind = kinds[name]
  if (kind == "" || kind == "key" || kind == "value") return kind
  if (name == "Path" || name == "cause") return text ~ (name == "Path" ? "^/1/" : "^[[/]") ? "key" : ""
  if (text ~ /^\// && name ~ /([Ff]ile|FILE|[Pp]ath|PATH)$/) return ""
  return kind == "token" && text ~ /^(simple\\*$|jwt|https?:)/ ? "" : kind
}
function class_of(name,  s) {
  if (name ~ /^(key|keys|Key|range_begin|range_end|rangeEnd|range-begin|range-end)$/) return "key"
  if (name ~ /^(value|Value|Val|PrevValue|prevValue|prev_value)$/) return "value"
  if (name == "Path" || name == "cause") return name
  s = tolower(name)
  gsub(/[^a-z0-9]/, "", s)
  if (s ~ /(secretname|clustertoken)$/ || s ~ /^(pwd|oldpwd|secrets)$/) return ""
  if (s ~ /password|passwd|passphrase|secret|pwd/) return "password"
  return s ~ /(token|apikey)$/ ? "token" : ""
}

# The name before the quote behind a part: `name:"`, `name = "`, `"name":"`, `"name":["`.
function name_before(i,  s) {
  s = part[i]
  if (s == ":" || s == ":\\") s = part[i - 1]
  else {
    if (!index(s, ":") && !index(s, "=")) return ""
    s = last_of(bare(s))
    if (!sub(/[ \t]*[:=]>?[ \t]*\[?[ \t]*$/, "", s)) return ""
    if (s == "" && i > 1) s = part[i - 1]
  }
  s = last_of(bare(s))
  return match(s, /[A-Za-z0-9_.-]+$/) ? substr(s, RSTART) : ""
}

# A key up to the resource of Kubernetes. What etcd or Kubernetes made itself stays, and a file that is called so.
function without_name(s) {
  if (s ~ /^(\\+000|\\+u0000|health|compact_rev_key|\/(registry|kubernetes\.io|openshift\.io)(\/[a-z0-9.-]*)?\/?)?$/ || s ~ /^\[+key[^]]*\]+$/) return s
  if (s ~ /^\/(etc|var|opt|usr|run|srv|root|home)\/.*\.(key|pem|crt)$/) return s
  return match(s, /^\/(registry|kubernetes\.io|openshift\.io)\/[a-z0-9.-]+\//) ? substr(s, 1, RLENGTH) "[key]" : "[key]"
}

function taken(kind, s,  n) {
  n = index(s, "\001")
  if (n == 1) return "\001" taken(kind, substr(s, 2))
  # The mark stands in the piece before.
  if (n) return "\001"
  if (kind == "key") return without_name(s)
  return s == "" || s ~ /^(true|false|null|nil|none|no|yes|\[[a-z ]* removed\])$/ ? s : "[" kind " removed]"
}

# Prints a line without them.
function in_quotes(line,  n, i, j, k, own, over, name, kind, text, list, range) {
  n = split(line, part, "\"")
  printf "%s", part[1]
  for (i = 1; i < n; i = j) {
    text = part[j = i + 1]
    name = name_before(i)
    # `"key":"a","end":"b"` is a range.
    kind = name == "end" && i == range + 2 ? "key" : name == "" ? "" : kind_of(name, text)
    if (list != "" && part[i] ~ /^,[ \t]*\\*$/) kind = list
    else list = kind != "" && part[i] ~ /\[[ \t]*\\*$/ ? kind : ""
    # A quote behind which there is nothing but signs up to the next closes a text.
    if (kind == "" || text ~ /^[],:}][],:{}[ 0-9]*\\*$/) {
      printf "\"%s", text
      continue
    }
    own = slashes(part[i])
    # Up to the quote with as many backslashes. One with more is within the text, one with fewer ends what is around it.
    while (j < n && (over = slashes(part[j]) % (2 * (own + 1))) == 2 * own + 1) j++
    if (j >= n) over = 0
    else if (over != own) over %= own + 1
    if (j == i + 1) text = substr(text, 1, length(text) - over)
    if (torn != "" && (j >= n || part[j + 1] part[j + 2] == ",stream"))
      before[torn] = (i > 1 ? last_of(part[i - 1]) "\"" : "") last_of(part[i]) "\"" begun(text)
    if (is_piece) for (k = i + 2; k <= j; k++) if (index(part[k], "\001")) text = "\001"
    printf "\"%s", taken(kind, text)
    if (j >= n) return
    printf "%s\"%s", substr(part[j], length(part[j]) - over + 1), part[j + 1]
    if (kind == "key") range = j + 1
    j++
  }
}

# What a secret that goes on begins with is enough to know it in the next piece.
function begun(s) { return bare(substr(s, 1, 60)) }

# How long the text is that a place stands in, by what stands before it: up to a quote with as few backslashes as the one that opened it.
function text_length(line, head,  own, over, at, rest) {
  rest = line
  if (!match(head, /\\*"[^"]*$/) || substr(head, RSTART) ~ /^\\*"([],:} ]|$)/) {
    if (head !~ /^[{]/ || !match(line, /\\*"([],:}]|$)/)) return length(line)
    return RSTART - 1
  }
  own = match(substr(head, RSTART), /"/) - 1
  while (match(rest, /\\*"/)) {
    over = (RLENGTH - 1) % (2 * (own + 1))
    if (over != 2 * own + 1) return at + RSTART - 1 + RLENGTH - 1 - (over == own ? own : over % (own + 1))
    at += RSTART + RLENGTH - 1
    rest = substr(rest, RSTART + RLENGTH)
  }
  return length(line)
}

# `{range_begin:/a; range_end:/b; response_count:1; }`. A key can hold all that would end one, so that it is found from the end of the trace: what is
# none of the numbers there is of a key.
function in_traces(line,  out, all, keys, name, quote) {
  while (match(line, /([{;] ?|put )\001?(key|range_begin|range_end):/)) {
    name = substr(line, RSTART, RLENGTH)
    out = out substr(line, 1, RSTART + RLENGTH - 1)
    line = substr(line, RSTART + RLENGTH)
    # Protobuf text has its keys in quotes; a key in a trace can begin with one.
    if (line ~ /^\\*"/ && (line !~ /; (req_size|range_end|response_[a-z]+):/ || line ~ /^\\*"[^"]*"( *([],:}>)"\\]|$)| +[a-z_]+:)/)) continue
    all = substr(line, 1, text_length(line, out))
    if (out ~ /&lt;[a-z_]*:$/ && match(all, /; (value_size|limit|revision|count):/)) all = substr(all, 1, RSTART - 1)
    quote = length(all)
    if (match(all, /.*; [}]/)) all = substr(all, 1, RLENGTH - 3)
    else if (torn != "" && (quote == length(line) || substr(line, quote + 1) ~ /^","stream":/)) {
      quote = match(out, /\\*"[^"]*$/) ? substr(out, RSTART) : ""
      quote = substr(quote, 1, index(quote, "\""))
      before[torn] = quote "{" substr(name, match(name, /[a-z]/)) begun(all)
      sub(/put /, "", before[torn])
    }
    keys = all
    while (match(keys, /;[^;]*$/) && substr(keys, RSTART) ~ /^; *((re(q|sponse)_[a-z]+|rev|revision|(range_)?limit|count|value_size|number_of_response|read_only):[A-Za-z0-9_]*)?$/)
      keys = substr(keys, 1, RSTART - 1)
    line = substr(line, length(keys) + 1)
    if (match(keys, /.*; range_end:/)) {
      name = RLENGTH
      out = out taken("key", substr(keys, 1, name - 12)) "; range_end:"
      keys = substr(keys, name + 1)
    }
    out = out taken("key", keys)
  }
  return out line
}

# Whether a line is a piece of one that a log driver cut: docker and containerd at 16 KiB, journald at 48, before systemd 235 at 2.
function in_pieces(line,  head, end, goes_on, whose, whole, is_sure, n) {
  is_piece = 0
  torn = ""
  end = length(line)
  if (line ~ /^[{]"log":"/) {
    if (!match(line, /","stream":"std(out|err)"/)) return line
    whose = substr(line, RSTART + 12, 6)
    is_sure = 1
    head = 8
    end = RSTART - 1
    goes_on = 1
    if (match(substr(line, 1, end), /\\+n$/)) goes_on = RLENGTH % 2
  } else if (match(line, /^[0-9][-0-9]+T[^ ]* std(out|err) [PF][^ ]* /)) {
    head = RLENGTH
    whose = substr(line, index(line, " std") + 1, 6)
    is_sure = 1
    goes_on = index(substr(line, 1, head), " P")
  } else {
    n = index(substr(line, 1, 200), ": ")
    if (!n) return line
    head = n + 1
    whose = substr(line, 1, n - 1)
    sub(/.* /, "", whose)
    n = end - head
    goes_on = (n >= 49144 && n <= 49152) || (n >= 16376 && n <= 16384) || (n >= 2040 && n <= 2048)
    if (substr(line, head + 1, 1) == "{" && line ~ /[}]$/) goes_on = 0
  }
  if (whose in before) {
    is_piece = 1
    n = before[whose]
    gsub(/[\001\002]/, "", n)
    delete before[whose]
    held--
    # Where the name of a secret was cut, its beginning comes twice.
    whole = match(n, /[A-Za-z0-9_.-]+$/) ? substr(n, RSTART) : ""
    whole = match(substr(line, head + 1, 100), /^[A-Za-z0-9_.-]+/) && kind_of(whole substr(line, head + 1, RLENGTH), "") != "" ? whole : ""
    n = substr(n, 1, length(n) - length(whole)) "\001" whole last_word[whose]
    line = substr(line, 1, head) "\002" n substr(line, head + 1)
    end += length(n) + 1
  }
  if (goes_on) {
    torn = whose
    held++
    n = substr(line, head + 1, end - head)
    # The last word goes to the next piece: a name can go on there, or have its secret there. Journald may have cut nothing: then only a name of a secret
    # does, and backslashes, which belong to a quote.
    whole = last_of(n)
    match(whole, /([A-Za-z0-9_.-]+\\*"?[ :=]*)?\\*"?$/)
    whole = RLENGTH > 100 ? "" : substr(whole, RSTART)
    if (!is_sure && !(match(whole, /^[A-Za-z0-9_.-]+/) && kind_of(substr(whole, 1, RLENGTH), "") != "")) whole = ""
    # A URL with the beginning of a password in it is no whole one.
    if (whole == "" && match(last_of(n), /:[^\/@: "]*[^0-9\/@: "][^\/@: "]*$/) && substr(last_of(n), 1, RSTART - 1) ~ /:\/\/[^\/@: "]*$/)
      whole = substr(last_of(n), RSTART)
    if (whole == "") whole = substr(n, length(n) - slashes(last_of(n)) + 1)
    line = substr(line, 1, end - length(whole)) substr(line, end + 1)
    n = last_of(substr(n, 1, length(n) - length(whole)))
    gsub(/[\001\002]/, "", whole)
    gsub(/[\001\002]/, "", n)
    last_word[torn] = whole
    before[torn] = n
  }
  return line
}

# The user whom etcd refused, unless it is root: who types in a hurry puts the password there.
function without_user(line,  n, user) {
  if (match(line, /(nvalid password|nvalid authentication was requested|user for permission check)\\*",\\*"user(-name)?\\*":\\*"/)) {
    n = RSTART + RLENGTH
    user = substr(line, n)
    if (!match(user, /\\*"/)) RSTART = length(user) + 1
  } else if (match(line, /nvalid (password for user|authentication request to user|user name) /)) {
    n = RSTART + RLENGTH
    user = substr(line, n)
    if (!match(user, / was issued| for permission checking|\\*"|[ \t\r]*$/)) RSTART = length(user) + 1
  } else return line
  return substr(user, 1, RSTART - 1) ~ /^(root|\[user removed\])?$/ ? line : substr(line, 1, n - 1) "[user removed]" substr(user, RSTART)
}

# Puts a mark in the place of the word or the quoted text behind each match of a pattern.
function behind(line, pattern, mark,  out, quote, n) {
  while (match(line, pattern)) {
    out = out substr(line, 1, RSTART + RLENGTH - 1)
    quote = substr(line, RSTART + RLENGTH - 1, 1)
    line = substr(line, RSTART + RLENGTH)
    if (quote == "\047") gsub(/\047\\\047\047/, "_", line)
    if (quote != "\"" && quote != "\047") n = match(line, /[] \t"\047\\,;&)}>|]/)
    else n = index(line, quote)
    if (!n) n = length(line) + 1
    if (n == 1 || line ~ /^(\[|\/|\.\/|--|[^ -~])/) continue
    if (quote == "\"" && substr(line, n - 1, 1) == "\\") n--
    out = out mark
    line = substr(line, n)
  }
  return out line
}

# `etcdctl put KEY VALUE`, as shells and sudo log it.
function in_commands(line,  out, verb, word, quote, n) {
  while (match(line, /etcdctl( +-[^ =]+=[^ ]*( removed[]])?| +-[^ =]+( +[^- ][^ ]*( removed[]])?)?)* +(put|set|mk|update|get|del|rm|ls|watch|lock|elect) +/)) {
    verb = substr(line, RSTART, RLENGTH)
    out = out substr(line, 1, RSTART + RLENGTH - 1)
    line = substr(line, RSTART + RLENGTH)
    for (n = 0; n < 2 && line != ""; ) {
      if (match(line, /^ +/) || match(line, /^-w +[^ ]+/) || (line !~ /^--(user|pass)/ && match(line, /^-[^ ]*/))) {
        out = out substr(line, 1, RLENGTH)
        line = substr(line, RLENGTH + 1)
        continue
      }
      if (line ~ /^-/ || (n && verb !~ /(put|set|mk|update) +$/ && line !~ /^[\/"\047]/)) break
      if (!match(line, /^("[^"]*"|\047[^\047]*\047)/) && !match(line, /^[^ "\047|;&<>)`\\]+/)) break
      word = substr(line, 1, RLENGTH)
      line = substr(line, RLENGTH + 1)
      quote = word ~ /^["\047]/ ? substr(word, 1, 1) : ""
      if (quote != "") word = substr(word, 2, length(word) - 2)
      if (n) word = "[value removed]"
      else if (word != "/") word = without_name(word)
      out = out quote word quote
      n++
    }
  }
  return out line
}

# A key that a sentence names by its path, and no file.
function in_sentences(line,  out, word) {
  while (match(line, /(key|from etcd:|etcd key:) \\*"?\//)) {
    word = substr(line, 1, RSTART - 1)
    out = out substr(line, 1, RSTART + RLENGTH - 2)
    line = substr(line, RSTART + RLENGTH - 1)
    if (word ~ /private $/ || line ~ /^\/(etc|var|opt|usr|run|srv|root|home)\// || line ~ /^[^ ",;]*\.(key|pem|crt)/) continue
    if (!match(line, /[] "\\,;<>)}]|[:.]( |$)/)) RSTART = length(line) + 1
    word = substr(line, 1, RSTART - 1)
    line = substr(line, RSTART)
    out = out without_name(word)
  }
  return out line
}

# What etcd says again though it does not know it: a variable, the traffic of HTTP/2, a word that is no flag and no setting. The shell knows only the
# commonest of the words that etcd knows.
function echoed(line,  n, m, s, name, own) {
  if (match(line, /nknown (key|key name|lvalue) \047[^\047]+\047/)) {
    n = RSTART + index(substr(line, RSTART), "\047")
    return substr(line, 1, n - 1) "[value removed]" substr(line, RSTART + RLENGTH - 1)
  }
  if (match(line, /, ignoring: /) && substr(line, 1, RSTART) ~ /[A-Za-z]:[0-9]+: |nvalid environment assignment,$/) return without_rest(line, RSTART + RLENGTH)
  own = "^(jwt|JWT|simple|true|false|yes|no|on|off|[0-9]+|[^A-Za-z0-9]*|--?[a-z0-9-]+(=.*)?|(Restart|RestartSec|LimitNOFILE|Type|User|Group|WantedBy)=.*)$"
  if (match(line, /(unrecognized environment variable |environment-variable\\*": ?\\*")[A-Za-z0-9_]+=/) || match(line, /http2: .* DATA .* data=/)) {
    n = RSTART + RLENGTH
    name = substr(line, RSTART, RLENGTH - 1)
    sub(/.*[^A-Za-z0-9_]/, "", name)
    s = substr(line, n)
    m = length(s) + 1
    if (match(s, /\\n","stream":"/)) m = RSTART
    else if (line ~ /environment-variable/ && match(s, /"[}]+$/)) m = RSTART
    name = kind_of(name, "")
    return m == 1 ? line : substr(line, 1, n - 1) "[" (name ~ /password|token/ ? name : "value") " removed]" substr(s, m)
  }
  if (match(line, /nvalid value \\*"[^"]*" for flag -.*(parse error|strconv\.)/)) {
    n = RSTART + index(substr(line, RSTART), "\"")
    m = match(substr(line, n), /\\*"/) - 1
    # `5GB`, `10 s`, `$QUOTA`.
    if (m <= 12 && substr(line, n, 1) ~ /[-0-9+.$]/) return line
  } else if (match(line, /\047.*\047 is not a valid flag/)) { n = RSTART + 1; m = RLENGTH - 22 }
  else if (match(line, /(nvalid boolean value \\*"|nknown token type: |nknown token type\\*",\\*"type\\*":\\*")/)) {
    n = RSTART + RLENGTH
    m = match(substr(line, n), /\\*"|$/) - 1
  } else return line
  return substr(line, n, m) ~ own ? line : substr(line, 1, n - 1) "[value removed]" substr(line, n + m)
}

# What systemd quotes from an environment file, or from a line of a unit: `/etc/systemd/system/etcd.service:10: REASON: QUOTE`.
function of_systemd(line,  n, s, i, m, mark) {
  if (match(line, /nvalid environment assignment \047/)) {
    n = RSTART + RLENGTH
    s = message_from(line, n)
    if (match(s, /.*\047: \//)) s = substr(s, 1, RLENGTH - 4)
    else in_assignment = 1
    return without_value(line, n, s)
  }
  if (line ~ /^\// || !match(line, /\/systemd\/[^ ]*:[0-9]+[]:] /)) return line
  n = RSTART + RLENGTH
  s = message_from(line, n)
  if (s ~ /^(Unknown (key|lvalue|section)|Missing \047=\047|Executable ")/) return line
  if (!match(s, / (\047|\\?")|: |specifiers [io]n |or assignment /)) return line
  i = substr(s, RSTART, 1) == " " ? RSTART : RSTART + RLENGTH - 1
  s = substr(s, i + 1)
  if (!match(s, /^(\047|\\?")/)) return without_value(line, n + i, s)
  mark = substr(s, 1, RLENGTH)
  s = substr(s, RLENGTH + 1)
  for (m = length(s); m > 0 && substr(s, m, length(mark)) != mark; m--) continue
  return without_value(line, n + i + length(mark), m ? substr(s, 1, m - 1) : s)
}
function message_from(line, n,  s) {
  s = substr(line, n)
  return substr(line, 1, n) ~ /[{]"/ && match(s, /[^\\]"([],:}]|$)/) ? substr(s, 1, RSTART) : s
}

# systemd logs each further line of an assignment on its own. A long one is cut off, and then the start of the unit follows.
function further_line(line,  n, s) {
  in_assignment = 0
  if (!match(line, /systemd(\[1\])?: /)) return line
  n = RSTART + RLENGTH
  s = substr(line, n)
  if (s ~ /^Start(ing|ed) |[.]service: /) return line
  in_assignment = !match(s, /.*\047: \//)
  if (!in_assignment) s = substr(s, 1, RLENGTH - 4)
  return s == "" ? line : substr(line, 1, n - 1) "[value removed]" substr(line, n + length(s))
}

# Removes the quote s at place n, apart from the name of its variable and a harmless value.
function without_value(line, n, s,  name) {
  name = ""
  if (s ~ /^(export [A-Za-z0-9_.-]+=|[A-Z0-9_.-]+=[^=])/) {
    name = substr(s, 1, index(s, "=") - 1)
    n += length(name) + 1
    s = substr(s, length(name) + 2)
    sub(/^export /, "", name)
  }
  if (s ~ /^(true|false|[0-9][0-9]?[0-9]?[A-Za-z%]?[A-Za-z%]?|\/[a-z0-9\/_.-]*)?$/ || s ~ /^\[[a-z ]* removed\]/) return line
  if (name !~ /^ETCD_(DISCOVERY|AUTH_TOKEN$)/ && s !~ /[ \t@;]/ && sub(/^ETCD_(EXPERIMENTAL_)?(PEER_)?/, "", name)) {
    gsub(/_/, "-", name)
    if (index(" @SETTINGS@ ", " " tolower(name) " ")) return line
  }
  return substr(line, 1, n - 1) "[value removed]" substr(line, n + length(s))
}

# A line with a mark from a place on, up to the end of the text of JSON that it stands in.
function without_rest(line, n,  s, m) {
  s = substr(line, n)
  m = substr(line, 1, n) ~ /[{]"/ && match(s, /(\\+n)?"([],:}]|$)/) ? RSTART : length(s) + 1
  return m == 1 || s ~ /^\[value removed/ ? line : substr(line, 1, n - 1) "[value removed]" substr(s, m)
}

# What the audit of the kernel says of a command: `proctitle=6574…`, `cmd=6574…`, `a1="--password" a2="x"`. `a0` is the program.
function audited(line,  n) {
  if (match(line, /proctitle=/)) return without_rest(line, RSTART + RLENGTH)
  if (match(line, / (cmd|data)=("[^"]*"|\\+"[^"]*"|[0-9A-Fa-f]+)/)) {
    n = index(substr(line, RSTART), "=")
    return substr(line, 1, RSTART + n - 1) "[value removed]" substr(line, RSTART + RLENGTH)
  }
  if (!match(line, /(type=1309|EXECVE) /)) return line
  n = RSTART + RLENGTH - 1
  return match(substr(line, n), / a[1-9][0-9]*(_len|\[[0-9]+\])?=/) ? without_rest(line, n + RSTART + RLENGTH - 1) : line
}

# A login in the name of a file, as `ls` lists it: `snapshot-root:WORD.db`. Times of backups stay.
function listed(line,  n, s, end) {
  if (!match(line, / [0-9][0-9]:[0-9][0-9][0-9:.]* +([-+][0-9][0-9][0-9][0-9] +)?/)) return line
  n = RSTART + RLENGTH
  s = substr(line, n)
  end = match(s, / -> /) ? substr(s, RSTART) : ""
  s = substr(s, 1, length(s) - length(end))
  if (index(s, ":") < 2) return line
  n += index(s, ":")
  s = substr(s, index(s, ":") + 1)
  if (match(s, /\.(db|snap|snapshot|wal|tmp|bak|old|gz|tar|zip)$/)) { end = substr(s, RSTART) end; s = substr(s, 1, RSTART - 1) }
  return s ~ /^([-0-9:+.TZ]*|\[password removed\])$/ ? line : substr(line, 1, n - 1) "[password removed]" end
}

# Arguments that sudo, ps and systemd joined by blanks: a password of two words looks like two. It ends before an option, a command or a sign of the shell.
function in_joined(line,  out, word, n) {
  while (match(line, /(--[a-z-]*pass(word|wd|phrase)?[ =]+|(--user|-u)[ =]+[^] :"\047\\[-][^ :"\047\\]*:)/)) {
    out = out substr(line, 1, RSTART + RLENGTH - 1)
    line = substr(line, RSTART + RLENGTH)
    if (line ~ /^(["\047\\-]|\/\/)/ || !match(line, /^(\[password removed\]|([^ "\047\\]|["\047][A-Za-z0-9])+)/)) continue
    for (n = RLENGTH; match(substr(line, n + 1), /^ +[^ "\\]+/); n += RLENGTH) {
      word = substr(line, n + 1, RLENGTH)
      sub(/^ +/, "", word)
      if (word ~ /^([-;|&<>()]|[A-Za-z0-9_]+=)|>|etcdctl$/ || word ~ commands) break
    }
    out = out "[password removed]"
    line = substr(line, n + 1)
  }
  return out line
}

# `token=x`, `?apikey=x`, `X-Vault-Token: x`: a token without quotes. In a sentence it has to look like one.
function in_words(line,  out, name, value, sign) {
  while (match(line, /([Tt]oken|TOKEN|[Aa][Pp][Ii][-_]?[Kk][Ee][Yy])(=|: ?| +)/)) {
    out = out substr(line, 1, RSTART + RLENGTH - 1)
    sign = substr(line, RSTART + RLENGTH - 1, 1)
    line = substr(line, RSTART + RLENGTH)
    name = last_of(out)
    sub(/[=: ]+$/, "", name)
    name = match(name, /[A-Za-z0-9_.-]+$/) ? substr(name, RSTART) : ""
    if (!match(line, /^[^] \t"\047\\&[]+/)) continue
    value = substr(line, 1, RLENGTH)
    if (kind_of(name, value) != "token" || value ~ /^(true|false|null|nil|none|no|yes)[,;)}]*$/) continue
    if (sign == " " && name !~ /^[-X]/ && (out !~ /: $/ || length(value) < 8 || value !~ /[0-9]/ || value !~ /^[A-Za-z0-9._+\/=~:-]+$/)) continue
    out = out "[token removed]"
    line = substr(line, length(value) + 1)
  }
  return out line
}

# `"args":["etcd","--name","a","WORD"]`: what belongs to no flag, and what is no kind of token.
function in_arguments(line,  out, item, word, flag, own) {
  own = "^(true|false|yes|no|on|off|[^A-Za-z0-9]*|.*://[^/]*/?)$"
  if (!match(line, /"args\\*": ?\[\\*"[^"]*etcd\\*"/)) return line
  out = substr(line, 1, RSTART + RLENGTH - 1)
  line = substr(line, RSTART + RLENGTH)
  while (match(line, /^, ?\\*"[^"]*"/)) {
    item = substr(line, 1, RLENGTH)
    line = substr(line, RLENGTH + 1)
    word = item
    gsub(/^, ?\\*"|\\*"$/, "", word)
    if (word !~ /^-/ && word !~ own && (flag == "" || (flag ~ /auth-token$/ && word !~ /^(simple|jwt)/)))
      item = substr(item, 1, index(item, "\"")) "[value removed]" substr(item, match(item, /\\*"$/))
    flag = word ~ /^-[^=]*$/ ? word : ""
    out = out item
  }
  return out line
}

# What other programs are told: options, settings, variables.
function in_settings(line,  s) {
  s = "[password removed]"
  if (line ~ /sshpass|mysql|mariadb/) line = behind(line, "( -p *|\"-p\", *)[\"\047]?", s)
  if (line ~ /openssl/) line = behind(line, " -k [\"\047]?", s)
  if (match(line, /( -p |"-p", *")[A-Za-z0-9]*([0-9][A-Za-z]|[A-Za-z][0-9])[A-Za-z0-9]*/) && RLENGTH > 11 && substr(line, 1, RSTART - 1) !~ /(mkdir|cp)$/)
    line = behind(line, "( -p |\"-p\", *\")", s)
  line = behind(line, "[Nn]ame: ?[A-Za-z0-9_.-]*(PASS|[Pp]ass|PWD|SECRET|[Ss]ecret|TOKEN|_KEY|PW)[A-Za-z0-9_.-]*, ?[Vv]alue: ?[\"\047]?", s)
  line = behind(line, "([Aa]ccess|ACCESS|[Ee]ncryption|ENCRYPTION|enc|ENC|[Cc]ustomer|CUSTOMER|[Ss]ecret)[-_]?([Kk]ey|KEY)[\"\047]?( ?[:=] ?| )[\"\047]?", s)
  if (line !~ /ETCD[A-Z_]*_KEY=/) line = behind(line, "[A-Z0-9]_KEY=[\"\047]?", s)
  line = behind(line, "(^|[^A-Za-z])(pw|phrase)[:=] ?[\"\047]?", s)
  if (line ~ /^[ \t#-]*([Cc]redentials?|[Ll]icense): *[^ ]*[0-9][^ ]*$/ && line !~ /[.-]/) line = behind(line, "(redentials?|icense): *", s)
  if (line ~ /^[ \t-]*key: +[A-Za-z0-9+\/=]*[0-9][A-Za-z0-9+\/=]*$/ && length(line) > 24) line = behind(line, "key: +", "[token removed]")
  if (match(line, /[Pp]assword is [^ ]*[0-9]/)) line = behind(line, "assword is ", s)
  line = behind(line, "[Ll]ogin: [A-Za-z0-9_.-]+:", s)
  line = behind(line, "annot get key ", "[key]")
  if (match(line, /echo ["\047]?[A-Za-z0-9]*([0-9][A-Za-z]|[A-Za-z][0-9])[A-Za-z0-9]*["\047]? *[|]/) && RLENGTH > 14)
    line = behind(line, "echo [\"\047]?", s)
  # The words for a password in Chinese and Russian.
  return behind(line, "(\345\257\206\347\240\201|\345\217\243\344\273\244|\320[\237\277]\320\260\321\200\320\276\320\273\321\214)(:|=|\357\274\232) ?[\"\047]?", s)
}

# `{DB_PASSWORD x nil}` of a list of variables as Go prints it. Other names tell nothing, but for those of etcd.
function in_variables(line,  out, name) {
  while (match(line, /[{][A-Z][A-Z0-9_]* [^{}]* nil[}]/)) {
    name = substr(line, RSTART + 1, index(substr(line, RSTART), " ") - 2)
    out = out substr(line, 1, RSTART) name " "
    if (name ~ /^ETCD_/ && kind_of(name, "") == "") out = out substr(line, RSTART + length(name) + 2, RLENGTH - length(name) - 2)
    else out = out "[password removed] nil}"
    line = substr(line, RSTART + RLENGTH)
  }
  return out line
}

# Whether the secret is on the next line: `- --password`, `- name: DB_PASSWORD`; or on those that are further in: `password: |`.
# The numbered lines of definition.txt have lost such values already.
function goes_on(line,  s, name) {
  if (line ~ /^\/[^:]*:[0-9]+:/) return 0
  s = last_of(line)
  if (s ~ /:[ \t]*[|>][-+0-9]*[ \t]*$/) {
    sub(/["\\ \t]*:[ \t]*[|>][-+0-9]*[ \t]*$/, "", s)
    match(s, /[A-Za-z0-9_.-]*$/)
    if (kind_of(substr(s, RSTART), "") ~ /password|token/) { match(line, /^[ \t]*(- )?/); within = RLENGTH + 1 }
    return 0
  }
  sub(/[ \t",\047\\]+$/, "", s)
  if (!match(s, /[A-Za-z0-9_.-]+$/)) return 0
  name = substr(s, RSTART)
  if (kind_of(name, "") !~ /password|token/) return 0
  s = substr(s, 1, RSTART - 1)
  return name ~ /^--/ ? line ~ /^[ \t]*(- |["\047{])|\\[ \t]*$/ : s ~ /name["\047]?[ \t]*:[ \t"\047]*$/
}

# What few lines have.
function in_rare(line) {
  if (line ~ /\\u00/) { gsub(/\\+u003c/, "<", line); gsub(/\\+u003e/, ">", line); gsub(/\\+u0026/, "\\&", line) }
  if (line ~ /nvalid |permission check/) line = without_user(line)
  if (line ~ /etcdctl |COMMAND=/) line = in_joined(line)
  if (line ~ /etcdctl /) line = in_commands(line)
  if (line ~ /(key|etcd:|etcd key:) \\*"?\//) line = in_sentences(line)
  if (line ~ / nil[}]/) line = in_variables(line)
  gsub(/\047\\\047\047/, "_", line)
  return in_settings(line)
}

BEGIN { commands = "^(@COMMANDS@)[)]?$" }
{
  is_piece = 0
  torn = ""
  # Two patterns for all that is rare: each takes time.
  rare = $0 ~ /\\u00(3[ce]|26)|nvalid (password|auth|user)|permission check|etcdctl |COMMAND=|(key|etcd:) \\*"?\/| nil[}]|\047\\\047\047|[\001\002]| std(out|err) P/ ||
    $0 ~ / -p|"-p"|openssl|[Nn]ame: ?[A-Za-z0-9_.-]*, ?[Vv]alue:|(pw|phrase|[Ll]icense|redentials?|[^dt]Key|^[ \t-]*key|_KEY|[a-z][-_]key)"?[:=]|-key |ogin: |annot get key |echo |assword is |\345|\320/
}
/environment.variable|http2: .* data=|not a valid flag|nvalid (boolean )?value|nknown (token type|key|lvalue)|, ignoring: / { $0 = echoed($0) }
/proctitle=|type=1309|EXECVE|(audit|USER_CMD|TTY).* (cmd|data)=/ { $0 = audited($0) }
/^[-dlpscb][-r][-w][-xsS][-r][-w][-xsS][-r][-w][-xtT][.+@]? .*:.*:/ { $0 = listed($0) }
/"args\\*":/ { $0 = in_arguments($0) }
held || rare || length($0) >= 2040 || substr($0, 1, 8) == "{\"log\":\"" { gsub(/[\001\002]/, "?"); $0 = in_pieces($0) }
rare { $0 = in_rare($0) }
next_goes || within { match($0, /^[ \t]*/)
  if (next_goes || RLENGTH >= within) { print "[line removed: it follows the name of a secret]"; next_goes = 0; next }
  within = 0 }
in_assignment { $0 = further_line($0) }
/\/systemd\/|nvalid environment assignment / { $0 = of_systemd($0) }
!/[Kk]ey|range_|[Vv]al|[Pp]ass|PASS|[Pp]wd|PWD|[Ss]ecret|SECRET|[Tt]oken|TOKEN|API|cause|Path/ { print; next }
/[Pp]ass|PASS|[Pp]wd|PWD|[Ss]ecret|SECRET|[Tt]oken|TOKEN|[Aa][Pp][Ii].?[Kk]/ { next_goes = goes_on($0) }
/[Tt]oken[=: ]|TOKEN[=: ]|[Aa][Pp][Ii][-_]?[Kk][Ee][Yy][=: ]/ { $0 = in_words($0) }
/(key|range_begin|range_end):/ { $0 = in_traces($0) }
/"/ { in_quotes($0); print ""; next }
{ print }
'

# Removes the values of unknown variables from /debug/vars, and everything but etcd's flags from the command line in it.
only_flags() {
  awk -v known=' @SETTINGS@ ' '
function is_known(name) { sub(/^experimental-/, "", name); if (!index(known, " " name " ")) sub(/^peer-/, "", name); return index(known, " " name " ") }
/^[{}]?$/ || /^"(file_descriptor_limit|raft\.status)": / { print; next }
!/^"[^"]*": / { print "[value removed]"; next }
{ comma = sub(/,$/, "") ? "," : "" }
!/^"cmdline": \["([^"]*\/)?etcd[^"\/]*"(,".*")?\]$/ { print substr($0, 1, index($0, "\": ") + 2) "null" comma; next }
{ n = split(substr($0, 14, length($0) - 15), word, "\",\""); line = word[1]
  for (i = 2; i <= n; i++) { flag = word[i]
    if (!sub(/^-+/, "", flag)) continue
    if (!index(flag, "=") && i < n && word[i + 1] !~ /^-/) flag = flag "=" word[++i]
    name = flag; sub(/=.*/, "", name)
    if (is_known(name)) line = line "\",\"--" flag }
  print "\"cmdline\": [\"" line "\"]" comma }'
}

# Removes comments and the values of non-etcd settings from etcd's configuration file.
only_settings() {
  awk -v known='@SETTINGS@' '
function masked(line,  head, value) {
  head = match(line, /^[ \t]*(- )?["\047]?[^ \t:="\047]+["\047]?[ \t]*(:([ \t]|$)|=|":)/) ? RLENGTH : match(line, /^[ \t-]*/) ? RLENGTH : 0
  value = substr(line, head + 1)
  if (value ~ /^[^A-Za-z0-9\200-\377#]*$/ || value ~ /^ *"?\[(value|line) removed/) return line
  return substr(line, 1, head) "[value removed]"
}
BEGIN { n = split(known, words, " "); for (i = 1; i <= n; i++) own[words[i]] = 1; others = -1 }
/^[^A-Za-z0-9#\200-\377]*$/ { print; next }
/^[ \t]*#/ { match($0, /^[ \t]*/); print substr($0, 1, RLENGTH) "# [comment removed]"; next }
/^[ \t]*[{]/ { print "[line removed: its settings cannot be told apart]"; next }
{ match($0, /^[ \t]*/)
  blanks = RLENGTH
  item = $0 ~ /^[ \t]*- /
  if (others >= 0 && (blanks > others || (blanks == others && item))) { print masked($0); next }
  name = ""
  if (match($0, /^[ \t]*["\047]?[A-Za-z0-9_.-]+["\047]?[ \t]*(:([ \t]|$)|=|":)/)) {
    name = substr($0, 1, RLENGTH)
    gsub(/[ \t"\047:=]/, "", name)
    if (sub(/^ETCD_/, "", name)) { name = tolower(name); gsub(/_/, "-", name) }
    sub(/^experimental-/, "", name)
    if (!(name in own)) sub(/^peer-/, "", name)
  }
  if (item || (name == "" && blanks > 0) || name in own) {
    others = -1
    if ($0 !~ /: *["\047][^"\047]*#[^"\047]*["\047] *$/) sub(/[ \t]+#.*/, "")
    print
    next
  }
  others = blanks
  print masked($0) }'
}

# One sed command for each well-known token prefix.
known_tokens=$(printf 's#%s[A-Za-z0-9_-]\\{16,\\}#[token removed]#g\n' 'gh[pousr]_' github_pat_ glpat- dckr_pat_ npm_ pypi- 'xox[a-z]-' dop_v1_ \
  '[srp]k_live_' 'hvs\.' 'ya29\.' GOCSPX- AIza AGE-SECRET-KEY-)

# The markers around the context from the previous piece.
begins_here=$(printf '\001') its_end=$(printf '\002')

# Redacts standard input, erring on the side of removing too much. Keys are kept up to the resource type: /registry/pods/[key].
# After an unclosed private key, everything that looks like base64 is removed up to the end of the file; ordinary lines are kept.
# An @ is put into a word for a moment where no secret follows it, as in a value that ends in "token" before the next flag.
# Likewise %% ends the path of a numbered line, because 10-urls.conf:1 looks like -uUSER:PASSWORD.
cut_secrets() {
  awk "$behind_names" | sed \
    -e 's/-----BEGIN [A-Z ]*PRIVATE KEY-----.*-----END [A-Z ]*PRIVATE KEY-----/[private key removed]/g' \
    -e '/-----BEGIN [A-Z ]*PRIVATE KEY/,/-----END [A-Z ]*PRIVATE KEY/{' \
    -e 's/-----BEGIN [A-Z ]*PRIVATE KEY[-A-Za-z0-9+\/=\\]*/[private key removed]/' \
    -e 's/-----END [A-Z ]*PRIVATE KEY-*/[end of the private key]/' \
    -e 's/[A-Za-z0-9+\/]\{60,\}=*/[private key removed]/g' \
    -e 's/^[A-Za-z0-9+\/][A-Za-z0-9+\/]*=*$/[private key removed]/' \
    -e 's/ [A-Za-z0-9+\/]*[A-Z][A-Za-z0-9+\/]*[0-9][A-Za-z0-9+\/]*=*$/ [private key removed]/' \
    -e 's/ [A-Za-z0-9+\/]*[0-9][A-Za-z0-9+\/]*[A-Z][A-Za-z0-9+\/]*=*$/ [private key removed]/' \
    -e '}' \
    -e 's/LS0tLS1CRUdJTi[A-Za-z0-9+\/]*=*/[private key removed]/g' \
    -e 's/\(key-data[\\":]*[ :=]*["]*\)[A-Za-z0-9+\/]\{8,\}=*/\1[private key removed]/g' \
    -e 's#\("[A-Z0-9_]*PASS[A-Z0-9_]*=\)[^["][^"]*[^"\\]#\1[password removed]#g' \
    -e 's#\("[A-Z0-9_]*SECRET[A-Z0-9_]*=\)[^["][^"]*[^"\\]#\1[password removed]#g' \
    -e 's#\(://[^/:@ "]*\):[^/ "]*@#\1:[password removed]@#g' \
    -e 's#\(://[^/:@ "]*\):[0-9]*[^]0-9/[ "][^][@ "]*@#\1:[password removed]@#g' \
    -e 's#@\(sha[0-9]*:\)#%%\1#g' \
    -e "s#\\([]/\"' =,[(][]A-Za-z0-9_.[-][]A-Za-z0-9_.[-]*\\):[^]/ \"'\\\\,[][^/ \"'\\\\,]*@\\([]A-Za-z0-9.[-][]A-Za-z0-9.[-]*[:(][0-9:]\\)#\\1:[password removed]@\\2#g" \
    -e 's#\(/[A-Za-z0-9_.-][A-Za-z0-9_.-]*\):[^]/:@," [][^]/:@," []*@#\1:[password removed]@#g' \
    -e 's#%%\(sha[0-9]*:\)#@\1#g' \
    -e 's#\(v1\.Sec\)\(ret:\)#\1@\2#g' -e 's#\([^-A-Za-z0-9_.][Ss]ec\)\(rets["\\]*:\)#\1@\2#g' -e 's#^\([Ss]ec\)\(rets:\)#\1@\2#' \
    -e "s#\\([Pp][Aa][Ss][Ss][A-Za-z]*[\\\\\"' ]*[=:][\\\\\"' ]*\\)[^\\\\\"' ,;&][^\\\\\"',;&]*#\\1[password removed]#g" \
    -e "s#\\([Pp][Ww][Dd][\\\\\"' ]*[=:][\\\\\"' ]*\\)[^\\\\\"' ,;&/][^\\\\\"' ,;&]*#\\1[password removed]#g" \
    -e "s#\\([Ss][Ee][Cc][Rr][Ee][Tt][A-Za-z_]*[\\\\\"' ]*[=:][\\\\\"' ]*\\)[^\\\\\"' ,;&][^\\\\\"' ,;&]*#\\1[password removed]#g" \
    -e "s#\\(-[a-z-]*pass[a-z]*[ =\"',][ =\"',]*\\)[^] \"',[-][^ \"',]*#\\1[password removed]#g" \
    -e 's#^\(/[^ :]*\)\(:[0-9][0-9]*:\)#\1%%\2#' \
    -e "s#\\(--*u[ser]*[ =\"',]*[A-Za-z0-9_.-]*\\):[^ \"',][^ \"',]*#\\1:[password removed]#g" \
    -e 's#^\(/[^ :]*\)%%\(:[0-9][0-9]*:\)#\1\2#' \
    -e "s#\\(user add [A-Za-z0-9_.-]*\\):[^] \"'[][^] \"'[]*#\\1:[password removed]#g" \
    -e "s#\\(password-command[ =]*'\\)[^'[][^']*#\\1[password removed]#g" \
    -e "s#\\('[A-Z0-9_]*_KEY=\\[password removed\\]\\)[^']*#\\1#g" \
    -e 's#\(ETCDCTL_USER[NAME]*[=: ]*[^: ]*\):[^ "]*#\1:[password removed]#g' \
    -e 's#\([Ss]ec\)@ret#\1ret#g' \
    -e 's#\([Tt][Oo][Kk]\)\([Ee][Nn][\\"]*  *--[a-z]\)#\1@\2#g' \
    -e 's#\([Tt][Oo][Kk][Ee][Nn][\\":= ][\\":= ]*\)[^\\" ,;]*[^\\" ,;]\{16\}#\1[token removed]#g' \
    -e 's#\([Tt][Oo][Kk]\)@\([Ee][Nn][\\"]*  *--[a-z]\)#\1\2#g' \
    -e 's#\([Tt]oken is \)[A-Za-z]*\.[0-9]*#\1[token removed]#g' -e 's#\(nvalid auth token: \([Bb]earer \)*\([Bb]asic \)*\)[^][ "\\][^][ "\\]*#\1[token removed]#g' \
    -e 's#\([,{] *token: \)[^]" ,}[][^" ,}]*\([,}]\)#\1[token removed]\2#g' \
    -e 's#\([Bb]earer \)[^" ]\{6,\}#\1[token removed]#g' \
    -e 's#\(uthorization[]\\":= []*\)\([Bb]asic \)*[A-Za-z0-9+/._=-]\{12,\}#\1[token removed]#g' \
    -e 's#eyJ[A-Za-z0-9_-]*\.[A-Za-z0-9_.-]*#[token removed]#g' \
    -e 's#A[KS]IA[A-Z0-9]\{16\}#[token removed]#g' -e "$known_tokens" \
    -e 's#K10[0-9a-f]\{32,\}::[^" ]*#[token removed]#g' \
    -e 's#\(hooks\.slack\.com/[a-z]*/\)[A-Za-z0-9/]*#\1[token removed]#g' -e 's#\([?&;][-A-Za-z]*[Ss]ig[natures]*=\)[^]& "\\[][^& "\\]*#\1[token removed]#g' \
    -e 's#\([Ss]ecret[a-zA-Z ]* ["(]*\)[A-Za-z0-9+/]\{40\}#\1[token removed]#g' \
    -e 's#\([a-z]Key=\)[A-Za-z0-9+][A-Za-z0-9+/]\{24,\}=*#\1[token removed]#g' \
    -e 's#\(private_key_id[\\": ]*\)[0-9a-zA-Z]*#\1[token removed]#g' \
    -e 's#\([Cc]ookie[\\": []*\)[^" ][^"]*#\1[token removed]#g' \
    -e 's#\("auth\\*" *: *\\*"\)[A-Za-z0-9+/]\{8,\}=*#\1[password removed]#g' \
    -e 's#\$[0-9a-z]\{1,6\}\$[A-Za-z0-9./$=,]\{16,\}#[password removed]#g' \
    -e 's#{S*SHA[0-9]*}[A-Za-z0-9+/=]*#[password removed]#g' \
    -e 's#\(://discovery\.[^/ ]*/\)[^ ",)]*#\1[token removed]#g' \
    -e 's#\([Dd][Ii][Ss][Cc][Oo][Vv][Ee][Rr][Yy][-_A-Za-z]*[\\": =URL]*[a-z]*://[^/" ]*/\)[^]" \\,)[][^" \\,)]*#\1[token removed]#g' \
    -e 's#\("discovery-url\\*":\\*"[^"]*",\\*"path\\*":\\*"/\)[^]"\\[][^"\\]*#\1[token removed]#g' \
    -e 's#\("--discovery\\*"[,:]\\*"[a-z]*://[^/" ]*/\)[^]"\\[][^"\\]*#\1[token removed]#g' \
    -e 's#\("discovery-url\\*"[,:]\\*"[a-z]*://[^/" ]*/\)[^]"\\[][^"\\]*#\1[token removed]#g' \
    -e 's#\("initial-cluster-token\\*"[,:]\\*"[a-z]*://[^/" ]*/\)[^]"\\[][^"\\]*#\1[token removed]#g' \
    -e 's#\([?&][a-z_]*token=\)[^]&" [][^&" ]*#\1[token removed]#g' -e 's#\(--discovery-token[ =]\)[^]" [][^" ]*#\1[token removed]#g' \
    -e 's#\(--discovery[ =]*[a-z]*://[^/ ]*/\)[^ ",)]*#\1[token removed]#g' \
    -e 's#\(/registry/[a-z0-9.-]*/\)[^]"\\ ;,)<>?[][^"\\ ;,)<>]*#\1[key]#g' \
    -e 's#\([ ,{]key:\)/[^;, ]*#\1[key]#g' -e 's#\(/namespaces/[^/ ]*/secrets/\)[^]"?, ;:)\\[][^]"?, ;:)\\]*#\1[key]#g' \
    -e 's#\(key \[key\] value \)[^][ ]*#\1[value removed]#g' -e "s#\\(-d [^ ]*value=\\)[^][\"' ][^][\"' ]*#\\1[value removed]#g" \
    -e 's#\(/v2/keys/\)[^?" ]*#\1[key]#g' -e 's#\([?&][a-z]*[Vv]alue=\)[^& "]*#\1[value removed]#g' \
    -e 's#\(not found (\)/.*) \[#\1[key]) [#g' -e 's#\(not found (\)/[^)]*#\1[key]#g' \
    -e 's#\(ompare failed (\[\).*\]#\1value removed]#' -e 's#\(attached keys(\[\).*\])#\1[key]])#' \
    -e 's#\(permission of key \).*\( is updated as \)#\1[key]\2#' -e 's#\(permission of key \)[^[].*#\1[key]#' \
    -e 's# removed\] removed\]# removed]#g' \
    -e "s#$its_end.*$begins_here##" -e "s#$its_end.*\\(\\[[a-z ]* removed\\]\\)#\\1#" -e "s#$its_end##g"
}

