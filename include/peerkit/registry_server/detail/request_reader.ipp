// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/detail/request_reader.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_REQUEST_READER_IPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_REQUEST_READER_IPP

#include <peerkit/discovery/detail/json_values.hpp>
#include <peerkit/registry_server/detail/request_reader.hpp>

#include <simdjson.h>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

namespace detail {

/// The body that is being read, and the first thing that is wrong with it.
class request_document {
public:
    /// Parses a body. Returns why it is not a JSON object.
    [[nodiscard]] std::optional<error> begin(std::string_view body) {
        using enum discovery::discovery_error;
        constexpr std::size_t depth = request_reader::max_depth;
        fault_.reset();
        if (body.size() > max_request_body)
            return error::over_limit(registry_error::too_large, body.size(), max_request_body, "body");
        if (body.empty()) return error{empty_document, 0, "body"};
        if (parser_.max_depth() != depth && parser_.allocate(max_request_body, depth))
            return error{registry_error::busy, 1, "memory"};
        simdjson::error_code const code = parser_.parse(body.data(), body.size()).get(top_);
        if (!code) return std::nullopt;
        if (auto const fault = discovery::find_json_fault(body, depth)) return fault;
        return error{code == simdjson::DEPTH_ERROR ? too_deep : not_json, 0, "body"};
    }

    void wrong(char const* field, registry_error what = registry_error::malformed) noexcept {
        if (!fault_) fault_ = error{what, 0, field};
    }

    [[nodiscard]] std::optional<error> const& fault() const noexcept { return fault_; }

    [[nodiscard]] std::optional<std::string_view> text(char const* field, std::size_t most) noexcept {
        auto const read = find_text(field);
        if (!read || check_text(*read, most, field)) return read;
        wrong(field);
        return std::nullopt;
    }

    [[nodiscard]] std::optional<ip_address> address(char const* field) noexcept {
        auto const read = text(field, 45);
        if (!read) return std::nullopt;
        auto const parsed = ip_address::parse(*read);
        if (parsed) return *parsed;
        wrong(field);
        return std::nullopt;
    }

    [[nodiscard]] std::optional<std::uint16_t> port(char const* field) noexcept {
        auto const value = find(field);
        if (!value) return std::nullopt;
        std::uint64_t read = 0;
        if (value->get(read) || read == 0 || read > std::numeric_limits<std::uint16_t>::max()) {
            wrong(field);
            return std::nullopt;
        }
        return static_cast<std::uint16_t>(read);
    }

    /// Whether the field is there and well.
    [[nodiscard]] bool hex(char const* field, byte_span into,
                           registry_error otherwise = registry_error::malformed) noexcept {
        auto const read = find_text(field);
        if (!read) return false;
        if (from_hex(*read, into)) return true;
        wrong(field, otherwise);
        return false;
    }

    void record(std::vector<std::byte>& into) {
        auto const read = find_text("record");
        if (!read || read->empty() || read->size() > base64_size(limits::described)) return wrong("record");
        auto bytes = from_base64(*read);
        if (!bytes) return wrong("record");
        into = std::move(*bytes);
    }

    void nodes(std::vector<node_id>& into) {
        simdjson::dom::array nodes;
        if (top_["nodes"].get(nodes) || nodes.size() > max_heartbeats) return wrong("nodes");
        for (simdjson::dom::element const each : nodes) {
            std::string_view digits;
            if (each.get(digits)) return wrong("nodes");
            auto const id = node_id::parse(digits);
            if (!id) return wrong("nodes");
            into.push_back(*id);
        }
    }

private:
    /// The value of a field that is there and not null.
    [[nodiscard]] std::optional<simdjson::dom::element> find(char const* field) const noexcept {
        simdjson::dom::element value;
        if (top_[field].get(value) || value.is_null()) return std::nullopt;
        return value;
    }

    [[nodiscard]] std::optional<std::string_view> find_text(char const* field) noexcept {
        auto const value = find(field);
        std::string_view read;
        if (!value) return std::nullopt;
        if (!value->get(read)) return read;
        wrong(field);
        return std::nullopt;
    }

    simdjson::dom::parser parser_{max_request_body};
    simdjson::dom::object top_{};
    std::optional<error> fault_{};
};

template <typename Request>
[[nodiscard]] result<Request> read_lease(request_document& from, std::string_view body) {
    if (auto const why = from.begin(body)) return fail(*why);
    Request said;
    if (!from.hex("node_id", said.id.bytes)) from.wrong("node_id");
    if (!from.hex("lease", said.lease.bytes)) from.wrong("lease");
    if (from.fault()) return fail(*from.fault());
    return said;
}

} // namespace detail

PEERKIT_DECL request_reader::request_reader() noexcept : document_{std::make_unique<detail::request_document>()} {}
PEERKIT_DECL request_reader::request_reader(request_reader&&) noexcept = default;
PEERKIT_DECL request_reader& request_reader::operator=(request_reader&&) noexcept = default;
PEERKIT_DECL request_reader::~request_reader() = default;

PEERKIT_DECL result<registration> request_reader::read_registration(std::string_view body) {
    detail::request_document& from = *document_;
    if (auto const why = from.begin(body)) return fail(*why);
    registration said;
    if (auto const name = from.text("node_name", limits::name)) said.name = *name;
    said.address = from.address("ipv6_address");
    said.source = from.address("source").value_or(ip_address{});
    said.domain = from.text("domain", max_domain).value_or("");
    said.registry = from.text("registry_address", max_registry_text).value_or("");
    said.port = from.port("port");
    said.found_by = from.text("found_by", max_found_by).value_or("");
    network_id network;
    if (from.hex("network", network.bytes)) said.network = network;
    from.record(said.record);
    challenge_bytes challenge{};
    if (from.hex("challenge", challenge)) said.challenge = challenge;
    crypto::signature proof;
    if (from.hex("proof", proof, registry_error::bad_proof)) said.proof.assign(proof.begin(), proof.end());
    static_cast<void>(from.hex("lease", said.lease.bytes));
    std::array<std::byte, 8> removal{};
    if (from.hex("removal", removal)) said.removal = load_big<std::uint64_t>(removal.data());
    if (from.fault()) return fail(*from.fault());
    return said;
}

PEERKIT_DECL result<heartbeat> request_reader::read_heartbeat(std::string_view body) {
    return detail::read_lease<heartbeat>(*document_, body);
}

PEERKIT_DECL result<deregistration> request_reader::read_deregistration(std::string_view body) {
    return detail::read_lease<deregistration>(*document_, body);
}

PEERKIT_DECL result<name_release> request_reader::read_release(std::string_view body) {
    detail::request_document& from = *document_;
    if (auto const why = from.begin(body)) return fail(*why);
    name_release said;
    said.domain = from.text("domain", max_domain).value_or("");
    said.name = from.text("node_name", limits::name).value_or("");
    if (said.name.empty()) from.wrong("node_name");
    if (from.fault()) return fail(*from.fault());
    return said;
}

PEERKIT_DECL result<heartbeats_request> request_reader::read_heartbeats(std::string_view body) {
    detail::request_document& from = *document_;
    if (auto const why = from.begin(body)) return fail(*why);
    heartbeats_request said;
    said.replica = from.text("replica", 63).value_or("");
    from.nodes(said.nodes);
    if (from.fault()) return fail(*from.fault());
    return said;
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
