// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a registry checks before it accepts a request: challenges and registrations.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_ADMISSION_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_ADMISSION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/challenge.hpp>
#include <peerkit/crypto/detail/siphash.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/registry/node_row.hpp>
#include <peerkit/registry/request.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Makes challenges and checks the answers. A challenge is a counter, and a keyed hash of this number and the node. So
/// requests for challenges take no memory. One bit for each number says whether it was answered, 128 KiB in all. Not
/// thread-safe.
class challenge_book {
public:
    static constexpr duration step = std::chrono::seconds{30};     ///< a challenge is valid for one to two steps
    static constexpr std::uint64_t most = std::uint64_t{1} << 20U; ///< beyond this number, the oldest ones end early

    explicit challenge_book(crypto::siphash_key const& secret) noexcept : secret_{secret} {}

    [[nodiscard]] PEERKIT_DECL challenge_bytes make(node_id const& id, time_point now);
    /// Returns whether `proof` is the answer of the node, about `subject`, to a valid challenge for it. Each challenge
    /// can be answered once.
    template <crypto::SigningVerifies Signing>
    [[nodiscard]] bool answer(challenge_bytes const& challenge, node_id const& id, network_id const& network,
                              byte_view proof, byte_view subject, time_point now) {
        turn_to(now);
        auto const number = load_big<std::uint64_t>(challenge.data());
        std::uint64_t const oldest = std::max(oldest_, next_ > most ? next_ - most : 0);
        if (number < oldest || number >= next_) return false;
        if (load_big<std::uint64_t>(challenge.data() + 8) != seal(id, number)) return false;
        if (answered_.empty()) answered_.resize(most / 64);
        if ((answered_[word_of(number)] & bit_of(number)) != 0) return false;
        if (!crypto::verify_challenge<Signing>(id, network, challenge, proof, subject)) return false;
        answered_[word_of(number)] |= bit_of(number);
        return true;
    }

private:
    [[nodiscard]] static std::size_t word_of(std::uint64_t number) noexcept {
        return static_cast<std::size_t>(number % most / 64);
    }

    [[nodiscard]] static std::uint64_t bit_of(std::uint64_t number) noexcept {
        return std::uint64_t{1} << (number % 64);
    }

    [[nodiscard]] PEERKIT_DECL std::uint64_t seal(node_id const& id, std::uint64_t number) const noexcept;
    /// Ends the challenges of the step before the last one.
    PEERKIT_DECL void turn_to(time_point now) noexcept;

    crypto::siphash_key secret_;
    std::uint64_t next_ = 1;
    std::uint64_t oldest_ = 1;       ///< number that is still valid
    std::uint64_t of_this_step_ = 1; ///< the first
    time_point turns_at_ = time_point::min();
    std::vector<std::uint64_t> answered_; ///< one bit each; empty until there is one
};

/// Returns whether a web page could have pointed `host`, the value of a Host header, at this machine (DNS rebinding).
[[nodiscard]] PEERKIT_DECL bool is_foreign_name(std::string_view host, std::span<endpoint const> names);

/// Returns whether `text`, the "host:port" that a node has used, is the address `own` or one of `names`.
[[nodiscard]] PEERKIT_DECL bool is_called(std::string_view text, ip_endpoint const& own,
                                          std::span<endpoint const> names);

/// Checks a registration, except for its signatures, and brings its domain into lower case. Returns a view of the
/// announcement.
/// @par Errors
/// `malformed` with the name of the field; `bad_record` with an offset; `wrong_network`, `mismatch`; `bad_proof` if the
/// proof does not have the size of a signature.
[[nodiscard]] PEERKIT_DECL result<wire::record_view> check_registration(registration& asked, network_id const& network);

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry_server/detail/admission.ipp>
#endif

#endif
