// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lists as people type them.
#include <settings/list.hpp>
#include <settings/text.hpp>

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace program_settings;

using texts = std::vector<std::string>;

TEST_CASE("commas separate, blanks around them do not matter, and brackets around a list are no part of it") {
    for (char const* const text : {"web,db", "web, db", " web ,\tdb, ", "web\ndb\n", "[web, db]", "[\"web\", \"db\"]",
                                   "\"web,db\"", "\"web\",'db'", "web;db;", "web db"}) {
        CAPTURE(text);
        CHECK(read_list(text, list_of::words, "--role") == texts{"web", "db"});
    }
    CHECK(read_list("", list_of::words, "--role").empty());
}

TEST_CASE("blanks separate where each word is a value of its own") {
    CHECK(read_list("zone=a note=\"b c\"", list_of::labels, "label") == texts{"zone=a", "note=b c"});
    CHECK(read_list("note=rack 3 left", list_of::labels, "label") == texts{"note=rack 3 left"});
    CHECK(read_list("/run/a /run/b", list_of::paths, "x") == texts{"/run/a", "/run/b"});
    CHECK(read_list("/run/My Socket", list_of::paths, "x") == texts{"/run/My Socket"});
}

TEST_CASE("brackets around an IPv6 address belong to it") {
    for (char const* const text : {"[2001:db8::7]:9100,[2001:db8::8]", "[[2001:db8::7]:9100, [2001:db8::8]]"})
        CHECK(read_list(text, list_of::peers, "--peers") == texts{"[2001:db8::7]:9100", "[2001:db8::8]"});
    CHECK(read_list("[2001:db8::7]", list_of::peers, "--peers") == texts{"[2001:db8::7]"});
    CHECK(read_list("[fe80::1%eth0]", list_of::peers, "--peers") == texts{"[fe80::1%eth0]"});
}

TEST_CASE("a comma inside of quotes belongs to the label") {
    for (char const* const text : {"\"note=a,b=c\"", "note=\"a,b=c\""})
        CHECK(read_list(text, list_of::labels, "--label") == texts{"note=a,b=c"});
    CHECK(read_list("note=\"a, b\", zone=c", list_of::labels, "--label") == texts{"note=a, b", "zone=c"});
    CHECK(read_list("note='a, b' , zone = c", list_of::labels, "--label") == texts{"note=a, b", "zone=c"});
}

TEST_CASE("a label keeps the blanks and quotes inside of its value") {
    CHECK(read_list("quote=say \"x\"", list_of::labels, "--label") == texts{"quote=say \"x\""});
}

TEST_CASE("only line ends separate commands") {
    CHECK(read_list("member_up,joined=notify a, b\n\n 'all x'\r\n", list_of::texts, "--on-event") ==
          texts{"member_up,joined=notify a, b", "all x"});
    for (std::string const command : {"notify \"a b\" c", "'/opt/my tools/notify' c", "'sh' -c 'exit 0'"})
        CHECK(read_list(command, list_of::texts, "on-event") == texts{command});
}

TEST_CASE("a label whose value perhaps holds another one is refused, and quotes make one of them") {
    for (char const* const text : {"zone=a; rack=3", "note=a b c=d", "zone = a rack = 3"}) {
        CAPTURE(text);
        CHECK_THROWS_AS(static_cast<void>(read_list(text, list_of::labels, "--label")), refusal);
    }
    CHECK(read_list("zone=\"a rack=3;\"", list_of::labels, "--label") == texts{"zone=a rack=3;"});
    CHECK(read_list("dsn=host=a;port=1;", list_of::labels, "--label") == texts{"dsn=host=a;port=1;"});
}

TEST_CASE("a comma belongs to a changed label unless another one follows") {
    CHECK(read_list("note=a, b", list_of::changes, "LABEL") == texts{"note=a, b"});
    CHECK(read_list("zone=a,rack=3", list_of::changes, "LABEL") == texts{"zone=a", "rack=3"});
    CHECK(read_list("zone,rack", list_of::changes, "LABEL") == texts{"zone", "rack"});
}

TEST_CASE("the port of a service follows '=', and one that follows ':' is refused") {
    CHECK(read_list("sql=5432, web=80=main site:81, a:b", list_of::services, "--service") ==
          texts{"sql=5432", "web=80=main site:81", "a:b"});
    for (char const* const text : {"sql:5432", "web sql:5432", "sql:5432=main", "'sql:5432'"}) {
        CAPTURE(text);
        CHECK_THROWS_WITH(static_cast<void>(read_list(text, list_of::services, "--service")),
                          doctest::Contains("as in 'sql=5432"));
    }
}
