// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the fields of JSON objects in the answers of Consul and etcd.
#ifndef PEERKIT_REGISTRY_DETAIL_JSON_REPLY_HPP
#define PEERKIT_REGISTRY_DETAIL_JSON_REPLY_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/json_values.hpp>

#include <cstddef>
#include <cstdint>
#include <simdjson.h>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Reads one JSON document at a time, field by field. Use one object, because it keeps its buffers. Not thread-safe.
///
/// @code{.unparsed}
/// bool const sound = reply.read_object(body, [&](std::string_view key, json_reply::value& v) {
///     return key != "ID" || json_reply::read(v, id);
/// });
/// @endcode
class json_reply {
public:
    using value = simdjson::ondemand::value;

    /// Calls `use(key, value)` for each field of a document that is an object. Values that `use` does not read are
    /// skipped.
    /// @returns false if `text` is not a JSON object, or if `use` returned false
    template <typename Use>
    [[nodiscard]] bool read_object(std::string_view text, Use use) {
        return read_document<simdjson::ondemand::object>(text, use);
    }
    /// The same for the elements of a document that is an array: `use(value)`.
    template <typename Use>
    [[nodiscard]] bool read_array(std::string_view text, Use use) {
        return read_document<simdjson::ondemand::array>(text, use);
    }

    /// Calls `use(key, value)` for each field of a value that is an object. Returns true for null and other types.
    template <typename Use>
    [[nodiscard, gnu::flatten]] static bool object_in(value& v, Use use) {
        simdjson::ondemand::object all;
        discovery::json_reading const state = discovery::read_json(v, all);
        return state == discovery::json_reading::got ? each(all, use) : state != discovery::json_reading::broken;
    }
    /// The same for the elements of a value that is an array: `use(value)`.
    template <typename Use>
    [[nodiscard]] static bool array_in(value& v, Use use) {
        simdjson::ondemand::array all;
        discovery::json_reading const state = discovery::read_json(v, all);
        return state == discovery::json_reading::got ? each(all, use) : state != discovery::json_reading::broken;
    }

    // These functions return false if the document is broken. They ignore a value of another type.
    [[nodiscard]] PEERKIT_DECL static bool read(value& v, std::string& into, std::size_t most);
    /// The text is valid until the next document is read.
    [[nodiscard]] PEERKIT_DECL static bool read(value& v, std::string_view& into);
    /// Numbers may be written as texts, as etcd does with those of 64 bits.
    [[nodiscard]] PEERKIT_DECL static bool read(value& v, std::uint64_t& into);

private:
    template <typename Outer, typename Use>
    [[nodiscard]] bool read_document(std::string_view text, Use& use) {
        text_.reserve(text.size() + simdjson::SIMDJSON_PADDING);
        text_.assign(text);
        simdjson::ondemand::document document;
        if (parser_.iterate(text_.data(), text_.size(), text_.capacity()).get(document) != simdjson::SUCCESS)
            return false;
        Outer all;
        return document.get(all) == simdjson::SUCCESS && each(all, use);
    }
    /// Returns an empty text for a key that is long or has escapes. No wanted key is like that.
    [[nodiscard]] static std::string_view key_of(simdjson::ondemand::field& field) noexcept {
        constexpr std::size_t longest_key = 63;
        char const* end = field.value().raw_json_token().data() - 2; // only a colon and blanks precede the value
        while (*end != '"') --end;
        std::string_view const key{field.key().raw(), end};
        bool const has_escapes = discovery::may_hold(key, '\\') && key.find('\\') != key.npos;
        return key.size() > longest_key || has_escapes ? std::string_view{} : key;
    }
    template <typename Use>
    [[nodiscard]] static bool each(simdjson::ondemand::object& all, Use& use) {
        for (auto item : all) {
            if (item.error()) return false;
            simdjson::ondemand::field&& field = std::move(item).value_unsafe();
            if (!use(key_of(field), field.value())) return false;
        }
        return true;
    }
    template <typename Use>
    [[nodiscard]] static bool each(simdjson::ondemand::array& all, Use& use) {
        for (auto item : all) {
            if (item.error()) return false;
            value&& element = std::move(item).value_unsafe();
            if (!use(element)) return false;
        }
        return true;
    }

    std::string text_;
    simdjson::ondemand::parser parser_;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/json_reply.ipp>
#endif

#endif
