// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A pipelining Redis client over TLS. Commands: `get` and `set` (see `map_load`).
#include <openssl/ssl.h>

#include <array>

#include <links/driver.hpp>

namespace {

using namespace links;

void append_bulk_string(std::string& output, std::string_view text) {
    output.append("$").append(std::to_string(text.size())).append("\r\n").append(text).append("\r\n");
}

void round_trip(BIO* server, std::string_view requests, std::string_view expected) {
    std::size_t size = 0;
    check(BIO_write_ex(server, requests.data(), requests.size(), &size) == 1 && size == requests.size(),
          "cannot send to Redis");
    for (std::array<char, chunk_size> buffer; !expected.empty(); expected.remove_prefix(size)) {
        check(BIO_read_ex(server, buffer.data(), buffer.size(), &size) == 1, "Redis closed the connection");
        check(expected.starts_with({buffer.data(), size}), "unexpected response from Redis");
    }
}

/// A pipeline of writes ends with one WAIT for the replica, which matches a write quorum of 2.
void run_pipelines(BIO* server, map_load load, bool writes) {
    std::string requests, expected;
    for (std::size_t first = 0; first < load.count; first += load.in_flight) {
        requests.clear();
        expected.clear();
        for (std::size_t i = first; i < std::min(first + load.in_flight, load.count); ++i) {
            requests += writes ? "*3\r\n$3\r\nSET\r\n" : "*2\r\n$3\r\nGET\r\n";
            append_bulk_string(requests, load.key(i));
            append_bulk_string(writes ? requests : expected, load.value(i));
            if (writes) expected += "+OK\r\n";
        }
        if (writes) {
            requests += "WAIT 1 30000\r\n";
            expected += ":1\r\n";
        }
        round_trip(server, requests, expected);
    }
}

} // namespace

int main(int argc, char** argv) {
    check(argc == 2, "usage: link_redis HOST:PORT");
    SSL_CTX* const context = SSL_CTX_new(TLS_client_method());
    SSL_CTX_set_read_ahead(context, 1);
    BIO* const server = BIO_new_ssl_connect(context);
    BIO_set_conn_hostname(server, argv[1]);
    BIO_set_conn_mode(server, BIO_SOCK_NODELAY);
    check(BIO_do_handshake(server) == 1, "cannot connect to Redis");
    serve({{"get", [&](arguments const& args) { run_pipelines(server, map_load{args}, false); }},
           {"set", [&](arguments const& args) { run_pipelines(server, map_load{args}, true); }}});
}
