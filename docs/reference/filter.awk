# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Shows Doxygen a public header with its topic: awk -f filter.awk topics.dox HEADER. The number of each line stays.

# topics.dox: "// headers: core/error core/explain" after the "@defgroup errors ..." that they belong to.
FNR == NR && $2 == "@defgroup" { group = $3 }
FNR == NR && $2 == "headers:" { for (i = 3; i <= NF; ++i) topic[$i] = group }
FNR == NR { next }

FNR == 1 {
    header = FILENAME
    sub(/^.*include\/peerkit\//, "", header)
    sub(/\.hpp$/, "", header)
    begin = header in topic ? " /** @addtogroup " topic[header] " */ /** @{ */" : ""
    print "/// @file"
    next
}
# The second line says what the header has.
FNR == 2 { sub(/^\/\//, "///") }

# The topic holds what is in the innermost namespace, not the namespace itself: it begins after "namespace net {", or in the
# empty line after PEERKIT_BEGIN_NAMESPACE if no other namespace follows, and ends with that namespace.
/^PEERKIT_BEGIN_NAMESPACE/ { print; first = FNR + 1; outside = begin != ""; next }
outside && FNR == first && $0 == "" { waits = 1; next }
{ inner = /^namespace [a-z_]+ \{$/ }
waits {
    waits = 0
    print inner ? "" : begin
    if (!inner) { end = "^PEERKIT_END_NAMESPACE"; outside = 0 }
}
outside && inner { end = "^} // namespace " $2; $0 = $0 begin; outside = 0 }
end != "" && $0 ~ end { $0 = "/** @} */ " $0; end = ""; outside = 1 }

# The text of "@par Errors" may begin in the same line.
{ sub(/@par Errors/, "@errors") }
# Doxygen 1.9 takes the quote in 2'000 for the beginning of a character, and misreads the comments after it.
{ while (match($0, /[0-9]'[0-9]/)) $0 = substr($0, 1, RSTART) substr($0, RSTART + 2) }
{ print }
