# A value that is withheld from etcd's settings may be repeated by a log or a process list, and is removed there too. The values stay in a
# variable of this shell and reach awk through a pipe: they are in no file, on no command line and in no program's environment.

# Tells ordinary words, numbers and addresses from possible secrets. A piece is a run of letters and digits.
# shellcheck disable=SC2016 # for awk
of_harmless='
function pieces(s, piece) { gsub(/[^A-Za-z0-9\200-\377]+/, " ", s); return split(s, piece, " ") }
function has_harmless_pieces(s,  piece, n) { for (n = pieces(s, piece); n > 0; n--) if (!is_harmless_piece(piece[n] "")) return 0
  return 1 }
function is_harmless(s) { sub(/[!?]+$/, "", s)
  if (s ~ /^[$][{}]*[A-Z0-9_]+[{}]*$/ || s ~ /^[][0-9A-Fa-f:]*$/ && s ~ /:.*:/ || is_flag_name(s)) return 1
  return s !~ "[^A-Za-z0-9\200-\377_./:=-]" && has_harmless_pieces(s) }
function is_harmless_piece(s) { if (length(s) == 1 || (tolower(s) in vocabulary)) return 1
  if (length(s) <= 5 && s ~ /^([0-9]+[A-Za-z]*|[a-z]*[0-9]+[a-z]?)$/) return 1
  if (s !~ /^[0-9]+$/ || length(s) > 15) return 0
  sub(/^0+/, "", s); return s % 1000 == 0 || s % 1024 == 0 }
function is_random(s) { return length(s) >= 12 && s ~ /[0-9]/ && s ~ /[a-z]/ && s ~ /[A-Z]/ }
function is_flag_name(s) { return s ~ /^-[a-z0-9]*-[a-z0-9-]*$/ }
function is_domain(s) { return s ~ /^[a-z0-9.-]+[.][a-z]+(:[0-9]+)?$/ }
'

# Gathers the words of settings in any syntax. `owner` is the variable, key or flag that the next word belongs to.
# shellcheck disable=SC2016 # for awk
of_setting_words='
function replaced(s, mark, by,  out, i) { out = ""
  while ((i = index(s, mark)) > 0) { out = out substr(s, 1, i - 1) by; s = substr(s, i + length(mark)) }
  return out s }
function print_spellings(s) { print length(s), s
  s = replaced(replaced(s, "\\", "\\\\"), "\"", "\\\""); print length(s), s
  s = replaced(replaced(replaced(s, "&", "\\u0026"), "<", "\\u003c"), ">", "\\u003e"); print length(s), s }
function trimmed(s) { sub(/^[]["\047\\{}(),;]+/, "", s); sub(/[]["\047\\{}(),;]+$/, "", s); return s }
function publish(s) { public = public s "\n" }
function suspect(s) { if (length(s) >= @MIN_WITHHELD@ && s ~ /[A-Za-z0-9\200-\377]/) suspects[s] = 1 }
function read_phrase(s) { s = bare(index(s, "=") ? behind(s, "=") : index(s, ": ") ? behind(s, ": ") : s)
  if (index(s, " ") && s ~ /^[A-Za-z0-9 ]+$/ && !index(tolower(s), "etcd") && !has_harmless_pieces(s)) suspect(s) }
function read_line(s,  n, i, all, seen) { s = bare(s)
  if (sub(/^[#;][#; \t]*/, "", s) && s !~ /^(export )?[A-Za-z0-9_]+=/) return
  n = split(s, all, /["\047]/); for (i = 1; i <= n; i++) read_phrase(all[i] "")
  if (owner !~ /^-/) owner = ""
  n = split(replaced(replaced(s, "\":", "\": "), ",\"", " \""), all, /[ \t\r]+/)
  for (i = 1; i <= n; i++) if (all[i] !~ /^(-|export)?$/) read_word(trimmed(all[i] ""), !seen++) }
function read_word(s, is_first,  name, rest) { name = trimmed(substr(s, 1, length(s) - 1))
  if (s ~ /:$/ && name ~ "^[A-Za-z0-9_./-]+$") { owner = name; return }
  while (index(s, "=")) { name = before(s, "="); rest = behind(s, "=")
    if (!shows_name(name, rest) && !(is_first && starts_assignment(name, rest))) break
    if (is_public(name)) publish(name)
    owner = name; s = trimmed(rest); is_first = 0 }
  if (is_flag_name(s)) owner = s
  else if (s != "") { if (is_public(s)) publish(s); else read_value(s)
    owner = "" } }
function starts_assignment(name, s) { return name ~ /^[A-Za-z0-9_.-]+$/ && (s ~ /^[^=]/ || s == "" && name ~ /^[A-Z0-9_]+$/) }
function is_public(s,  name) { name = owner; sub(/^-+/, "", name)
  if (s !~ /^[A-Za-z0-9._,:-]+$/) return 0
  return is_open_setting(name) || is_listed("rancher", name) || is_listed("labels", name) && !index(name, "USERNAME") }
function read_value(s,  n, i, all, found) { n = split(s, all, /["\047\\,;|&<>()]/)
  for (i = 1; i <= n; i++) found += read_part(all[i] "")
  if (found && n > 1) suspect(s) }
function read_part(s,  login, found, piece, n) {
  if (s ~ "^[A-Za-z0-9_.-]+=https?://") publish(before(s, "="))
  else if (s ~ "^[A-Za-z0-9_.-]+=/") s = behind(s, "=")
  if (index(s, "://")) { s = behind(s, "://"); login = ""
    if (match(s, /.*@/)) { login = substr(s, 1, RLENGTH - 1); s = substr(s, RLENGTH + 1) }
    found = read_text(index(login, ":") ? behind(login, ":") : login)
    return found + read_text(match(s, "[/?#]") ? substr(s, RSTART + 1) : "") }
  if (s !~ "^/[^+=]*$") return read_text(is_domain(before(s, "/")) ? behind(s, "/") : s)
  for (n = pieces(s, piece); n > 0; n--) if (is_random(piece[n] "")) { suspect(piece[n] ""); found = 1 }
  return found + 0 }
function read_text(s,  piece, n) { if (is_harmless(s)) return 0
  suspect(s)
  for (n = pieces(s, piece); n > 0; n--) if (!is_harmless_piece(piece[n] "")) suspect(piece[n] "")
  return 1 }
'

# withheld_texts KEPT: prints the texts of the settings on standard input that may be secrets and are not in KEPT, longest first.
withheld_texts() {
  { printf '%s\n\n' "$vocabulary" && printf '%s\n' "$1" | cut_secrets | grep . && echo && cat; } |
    lists=$(allowlists) awk "$of_allowlists$of_harmless$of_setting_words"'
      section < 2 && $0 == "" { section++; next }
      section == 0 { for (i = 1; i <= NF; i++) vocabulary[$i] = 1; next }
      section == 1 { publish($0); next }
      { read_line($0 "") }
      END { for (text in suspects) if (!index(public, text)) print_spellings(text "") }' |
    sort -n -r | unique | cut -d ' ' -f 2-
}

# Removes those texts from standard input. A plain word or number counts only if it is no part of a longer one.
without_withheld() {
  { printf '%s\n\n' "$withheld_words" && cat; } | awk '
    function removed(s, text, is_plain,  out, i, last) { out = last = ""
      while ((i = index(s, text)) > 0) { if (i > 1) last = substr(s, i - 1, 1)
        out = out substr(s, 1, i - 1); s = substr(s, i + length(text))
        out = out (is_plain && (last substr(s, 1, 1)) ~ /[A-Za-z0-9]/ ? text : "[value removed]"); last = substr(text, length(text)) }
      return out s }
    !has_all { if (length($0)) texts[++count] = $0 ""; else has_all = 1; next }
    { line = $0 ""
      for (n = 1; n <= count; n++) if (index(line, texts[n])) line = removed(line, texts[n], texts[n] ~ /^([A-Za-z]+|[0-9]+)$/)
      print line }'
}

# cleaned PATH: redacts standard input for that file of the bundle. Measurements repeat no settings, and an equal number in them must stay.
cleaned() {
  case $1 in *.stderr) ;; @MEASUREMENTS@) set -- '' ;; esac
  # Not every awk fails on a full disk, but cat does.
  if [ -n "$1" ] && [ -n "$withheld_words" ]; then cut_secrets | without_withheld | cat; else cut_secrets; fi
}

