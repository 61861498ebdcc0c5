// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How a replica's requests to its root travel over HTTP, and what the answers mean.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_ROOT_EXCHANGE_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_ROOT_EXCHANGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/registry/change.hpp>
#include <peerkit/registry/detail/payload.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/registry_options.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/registry_server/outbox.hpp>

#include <chrono>
#include <memory>
#include <string>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

class answer_reader;

/// Makes HTTP requests of a replica's requests, and reads the answers. Keeps the reader's buffers: use one object. Not
/// thread safe.
///
/// @code{.unparsed}
/// registry::root_exchange root{options};
/// discovery::http_request request = root.encode(wanted);   // `url` is for the caller to fill in
/// ...
/// logic.on_page(number, root.read_page(reply), at, out);
/// @endcode
class root_exchange {
public:
    PEERKIT_DECL explicit root_exchange(registry_options const& options);
    PEERKIT_DECL ~root_exchange();

    [[nodiscard]] PEERKIT_DECL discovery::http_request encode(root_request const& wanted) const;

    /// @param reply  none, where none came
    /// @par Errors of these three: `root_unavailable` for a reply that did not come or is no answer of a registry; what
    /// the root said, where it refused.
    [[nodiscard]] PEERKIT_DECL result<change_page> read_page(result<discovery::http_reply> const& reply);
    [[nodiscard]] PEERKIT_DECL result<write_answer> read_write(result<discovery::http_reply> const& reply);
    [[nodiscard]] PEERKIT_DECL result<void> read_beats(result<discovery::http_reply> const& reply);

private:
    /// Fills `said_`, or says why not.
    [[nodiscard]] PEERKIT_DECL result<void> read(result<discovery::http_reply> const& reply);

    std::vector<discovery::http_header> headers_;
    std::unique_ptr<answer_reader> reader_; // so that this header does not need simdjson
    answer said_{};
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/detail/root_exchange.ipp>
#endif

#endif
