// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of tables of peers, as spreadsheets save them.
#include <peerkit/discovery/detail/peers_table.hpp>

#include <peerkit/core/limits.hpp>
#include <peerkit/discovery/detail/peers_text.hpp>

#include "support/peer_entry_text.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

namespace discovery = peerkit::discovery;
using discovery::parse_peers;

namespace {

using texts = std::vector<std::string>;

/// Entries as printed, refused ones with line and advice.
texts told(std::string_view text) {
    auto const list = parse_peers(text);
    REQUIRE(list);
    texts all;
    for (auto const& entry : list->entries) all.push_back(to_string(entry));
    for (auto const& r : list->refused) all.push_back(to_string(r));
    return all;
}

TEST_CASE("a table is read by the names of its columns, whatever separates them") {
    texts const wanted{"192.0.2.7:9100 zone=a", "[2001:db8::8]:9000 zone=\"north, left\""};
    CHECK(told("host,port,zone\n192.0.2.7,9100,a\n2001:db8::8,,\"north, left\"\n") == wanted);
    CHECK(told("\xef\xbb\xbfHOST;Port;zone\r\n192.0.2.7;9100;a\r\n2001:db8::8;;north, left\r\n") == wanted);
    CHECK(told("zone\tport\tip\ra\t9100\t192.0.2.7\rnorth, left\t\t[2001:db8::8]\r") == wanted);
}

TEST_CASE("the address is called before the name, which becomes a label") {
    CHECK(told("name,address,port\ndb1,192.0.2.7,9100") == texts{"192.0.2.7:9100 name=db1"});
    CHECK(told("name,port\ndb1,9100") == texts{"db1:9100"});
}

TEST_CASE("blank lines, comments and empty cells at the end do not count") {
    CHECK(told("\n\nhost,port,,\n# db0,1\n\ndb1,9100,,\n,,,\n") == texts{"db1:9100"});
}

TEST_CASE("a title above the names is refused, the line with which Excel names its separator is not") {
    CHECK(told("sep=;\r\nhost;port\r\ndb1;9100\r\n") == texts{"db1:9100"});
    CHECK(told("# site A\nhost,port\ndb1,9100\n") == texts{"db1:9100"});
    CHECK(told("Our peers,\n\nhost,port\ndb1,9100\n") ==
          texts{"db1:9100", "line 1: \"Our peers,\": remove the text above the header row"});
    CHECK(told("host,port,zone\n").empty());
}

TEST_CASE("a bad row is refused with its line and hides no other") {
    CHECK(told("host,port\ndb1,http\ndb2,9100\ndb3,1,2\nudp://db4:1,\ndb5:7,8\n0.0.0.0,1\n") ==
          texts{"db2:9100", "line 2: \"db1,http\": the port must be a number from 1 to 65535",
                "line 4: \"db3,1,2\": the row has more cells than the header",
                "line 5: \"udp://db4:1,\": write host:port, as in db4:1", "line 6: \"db5:7,8\": there are two ports",
                "line 7: \"0.0.0.0,1\": this is not a unicast address: use the host's own address"});
}

TEST_CASE("the port 0 is refused in a column, and as a label") {
    CHECK(parse_peers("db1 port=0").value().entries.empty());
    CHECK(told("host,port\ndb1,0") == texts{"line 2: \"db1,0\": the port must be a number from 1 to 65535"});
}

TEST_CASE("a table needs no column for the port") {
    CHECK(told("host,zone\n192.0.2.7,a\n192.0.2.8:9100,b\n") ==
          texts{"192.0.2.7:9000 zone=a", "192.0.2.8:9100 zone=b"});
    CHECK(told("Our machines;\n\nServer;Zone\ndb1;a\n") ==
          texts{"db1:9000 Zone=a", "line 1: \"Our machines;\": remove the text above the header row"});
    CHECK(told("HOSTNAME   ZONE\ndb1        a\n") == texts{"db1:9000 ZONE=a"});
    CHECK(told("server,web\ndb1,db2\n").size() == 4); // these may be hosts
}

TEST_CASE("headings are found however they are written, and a host by its name where it has no address") {
    CHECK(told("Hostname,IP Address,Port\ndb1,192.0.2.7,9100\ndb2,,9100\n") ==
          texts{"192.0.2.7:9100 Hostname=db1", "db2:9100"});
    CHECK(told("| host | port |\n|------|------|\n| db1  | 9100 |\n") == texts{"db1:9100"});
    CHECK(told("host,port\n,9100\n") == texts{"line 2: \",9100\": write a host: \"host\" is empty"});
}

TEST_CASE("a cell in quotes may have line ends, and a quote inside of a cell is a letter") {
    CHECK(told("host,port,note\r\ndb1,9100,\"rack 3\r\nleft\"\r\ndb2,x,\r\n") ==
          texts{"db1:9100 note=\"rack 3 left\"", "line 4: \"db2,x,\": the port must be a number from 1 to 65535"});
    CHECK(told("host,disk\ndb1,5\" disk\ndb2,\"left\ndb3,x\n") ==
          texts{"db1:9000 disk=\"5\\\" disk\"", "db2:9000 disk=\"\\\"left\"", "db3:9000 disk=x"});
}

TEST_CASE("a row behind a comment sign is no peer, with ';' between the cells, too") {
    CHECK(told("host;port\n; 192.0.2.9;9100\n#db2;1\ndb1;9100\n") == texts{"db1:9100"});
    CHECK(told("zone;host;port\n;db1;9100\n") == texts{"db1:9100"});
}

TEST_CASE("programs that take ports for numbers with fractions are understood") {
    CHECK(told("host,port\ndb1,9100.0\n") == texts{"db1:9100"});
}

TEST_CASE("columns that cannot be labels are left out, and a peer that has too many labels is told") {
    CHECK(told("host,port,last checked\ndb1,1,Monday\n") == texts{"db1:1"});
    std::string names = "host", cells = "\ndb1";
    for (int i = 0; i < 20; ++i) {
        names += ",c" + std::to_string(i);
        cells += ",x";
    }
    auto const list = parse_peers(names + cells);
    REQUIRE(list->entries.size() == 1);
    CHECK(list->entries[0].labels.size() == peerkit::limits::labels);
    REQUIRE(list->doubtful.size() == 1);
    CHECK(list->doubtful[0].advice == "ignoring column \"c16\": a peer can have at most 16 labels");
}

TEST_CASE("a label that nodes cannot announce refuses its row") {
    CHECK(told("host,port,zone,zone\ndb1,1,a,b") == texts{"line 2: \"db1,1,a,b\": this label appears twice"});
    CHECK(told("host,port,zone\ndb1,1,B\xfcro") ==
          texts{"line 2: \"db1,1,B\\xFCro\": the text is not UTF-8: save it as UTF-8"});
}

TEST_CASE("hosts called 'host' and 'port' are a list, not a table") {
    CHECK(told("host, port") == texts{"host:9000", "port:9000"});
    CHECK(told("db1,db2\nport") == texts{"db1:9000", "db2:9000", "port:9000"});
}

TEST_CASE("the limits of lists hold for tables") {
    auto const many = parse_peers("host,port\na,1\nb,2\nc,3", {.max_entries = 2});
    REQUIRE_FALSE(many);
    CHECK(many.error() == discovery::discovery_error::too_large);
    CHECK(many.error().message().find(": 3; the limit is 2") != std::string::npos);
}

} // namespace
