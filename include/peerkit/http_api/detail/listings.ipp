// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of http_api/detail/listings.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_LISTINGS_IPP
#define PEERKIT_HTTP_API_DETAIL_LISTINGS_IPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/http_api/detail/data_streams.hpp>
#include <peerkit/http_api/detail/listings.hpp>
#include <peerkit/http_api/detail/node_json.hpp>
#include <peerkit/http_api/detail/paged_response.hpp>
#include <peerkit/net/node_base.hpp>

#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Builds `{"NAME":[...]}` in pieces.
class paged_array {
public:
    explicit paged_array(std::string const& name) : text_{"{\"" + name + "\":["} {}

    void add(json_writer element) { text_.append(std::exchange(separator_, ",")).append(std::move(element).text()); }
    [[nodiscard]] bool is_full() const noexcept { return text_.size() >= paged_response::page_bytes; }
    void mark_truncated() noexcept { ending_ = R"(],"more":true})"; }
    void write_to(paged_response& response, bool is_last) {
        if (is_last) text_ += ending_;
        response.write(std::exchange(text_, {}), is_last);
    }

private:
    std::string text_;
    char const* separator_ = "";
    char const* ending_ = "]}";
};

/// Returns whether the listing is complete. `page` may have one key beyond the limit, which shows that there are more.
[[nodiscard]] inline bool add_page(map_listing& listing, partitioned_map::values const& page, paged_array& out) {
    std::size_t size = 0;
    for (auto const& [key, value] : page) {
        if (listing.remaining.most == 0) {
            out.mark_truncated();
            return true;
        }
        --listing.remaining.most;
        size += key.size() + value.size();
        json_writer element;
        write_text_or_base64(element.open('{'), "key", key);
        if (!listing.keys_only) write_text_or_base64(element, "value", value);
        out.add(std::move(element.close('}')));
    }
    if (size < paged_response::page_bytes) return true;
    listing.remaining.after = page.back().first;
    return false;
}

PEERKIT_DECL void send_listing(map_listing listing, http_responder to) {
    // The response owns this function, which keeps the references below valid.
    auto next_page = [listing = std::move(listing),
                      out = paged_array{"values"}](std::shared_ptr<paged_response> const& response) mutable {
        auto const on_listed = [&listing, &out, response](result<partitioned_map::values> const& page) {
            if (!page) return response->fail(data_refusal(page.error()));
            out.write_to(*response, add_page(listing, *page, out));
        };
        data::list_options wanted = listing.remaining;
        if (wanted.most != data::list_options{}.most) ++wanted.most;
        listing.map.list(listing.prefix, std::move(wanted), paged_response::page_bytes, on_listed);
    };
    paged_response::start(std::move(to), std::move(next_page));
}

PEERKIT_DECL void send_entries(std::shared_ptr<node_ref const> local_node, std::vector<node_id> owners,
                               std::string prefix, http_responder to) {
    auto next_page = [local_node = std::move(local_node), owners = std::move(owners), prefix = std::move(prefix),
                      next = std::size_t{0},
                      out = paged_array{"entries"}](std::shared_ptr<paged_response> const& response) mutable {
        if (!*local_node) return response->fail(data_refusal(net_error::stopped));
        while (next < owners.size() && !out.is_full()) {
            for (entry_info const& entry : (*local_node)->entries(owners[next++])) {
                if (!entry.key.starts_with(prefix)) continue;
                json_writer element;
                write_json(element, entry);
                out.add(std::move(element));
            }
        }
        out.write_to(*response, next == owners.size());
    };
    paged_response::start(std::move(to), std::move(next_page));
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
