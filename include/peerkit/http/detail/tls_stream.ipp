// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// TLS for the HTTP client: whom it trusts, and why a connection has failed. Needs OpenSSL.
#ifndef PEERKIT_HTTP_DETAIL_TLS_STREAM_IPP
#define PEERKIT_HTTP_DETAIL_TLS_STREAM_IPP

#ifdef PEERKIT_HTTPS

#    include <peerkit/core/error.hpp>
#    include <peerkit/discovery/error.hpp>
#    include <peerkit/http/detail/http_client_connection.hpp>
#    include <peerkit/http/detail/http_exchange.hpp>
#    include <peerkit/io/detail/system.hpp>

#    include <asio/error.hpp>
#    include <asio/ssl/context.hpp>
#    include <asio/ssl/stream.hpp>
#    include <asio/ssl/verify_mode.hpp>
#    include <openssl/err.h>
#    include <openssl/ssl.h>
#    include <openssl/x509v3.h>

#    include <chrono>
#    include <cstddef>
#    include <cstdlib>
#    include <filesystem>
#    include <memory>
#    include <string>
#    include <system_error>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

using tls_context = std::shared_ptr<asio::ssl::context>;

/// Returns OpenSSL's words for one of its errors. They have static lifetime.
[[nodiscard]] inline char const* tls_reason(asio::error_code const& ec) noexcept {
    char const* const reason = ::ERR_reason_error_string(static_cast<unsigned>(ec.value()));
    return reason != nullptr ? reason : "OpenSSL gives no reason";
}

[[nodiscard]] inline int tls_reason_code(asio::error_code const& ec) noexcept {
    bool const of_openssl = ec.category() == asio::error::get_ssl_category();
    return of_openssl ? ERR_GET_REASON(static_cast<unsigned>(ec.value())) : 0;
}

/// Returns why OpenSSL does not accept the certificate of a server, and what to do.
[[nodiscard]] inline char const* why_untrusted(long verdict) noexcept {
    switch (verdict) {
    case X509_V_ERR_CERT_HAS_EXPIRED: return "certificate has expired; renew it, or correct this machine's clock";
    case X509_V_ERR_CERT_NOT_YET_VALID: return "certificate is not yet valid; correct this machine's clock";
    case X509_V_ERR_HOSTNAME_MISMATCH: return "hostname mismatch; use a name listed in the certificate";
    case X509_V_ERR_IP_ADDRESS_MISMATCH: return "IP address mismatch; use a name listed in the certificate";
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT: return "self-signed certificate; to trust it, set ca_file to it";
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
        return "self-signed certificate in certificate chain; to trust that CA, set ca_file to its certificate";
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
        return "unable to get local issuer certificate; set ca_file to the issuing CA's certificate";
    default: return ::X509_verify_cert_error_string(verdict);
    }
}

/// An OpenSSL from Conan or vcpkg looks for authorities in a directory of the machine that has built it.
inline void trust_system(asio::ssl::context& context) {
    asio::error_code failed;
    context.set_default_verify_paths(failed);
    std::error_code ignored;
    if (std::getenv(::X509_get_default_cert_file_env()) != nullptr ||
        std::getenv(::X509_get_default_cert_dir_env()) != nullptr ||
        std::filesystem::exists(::X509_get_default_cert_file(), ignored))
        return;
    for (char const* const bundle :
         {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/cert.pem"}) {
        context.load_verify_file(bundle, failed);
        if (!failed) return;
    }
}

[[nodiscard]] inline result<void> show_certificate(asio::ssl::context& context, tls_files const& files) {
    using discovery::discovery_error;
    asio::error_code ec;
    context.use_certificate_chain_file(files.certificate, ec);
    if (tls_reason_code(ec) == SSL_R_EE_KEY_TOO_SMALL)
        return fail(discovery_error::bad_option, 0, "cert_file: its key is too small; use at least 2,048 bits");
    if (ec) return fail(discovery_error::bad_option, 0, "cert_file");
    context.use_private_key_file(files.key, asio::ssl::context::pem, ec);
    if (ec && tls_reason_code(ec) != X509_R_KEY_VALUES_MISMATCH)
        return fail(discovery_error::bad_option, 0, "key_file: it needs a private key in PEM, without a password");
    if (ec || ::SSL_CTX_check_private_key(context.native_handle()) != 1)
        return fail(discovery_error::bad_option, 0, "key_file: the key does not match cert_file");
    return {};
}

/// The settings of a connection with these files.
/// @par Errors `bad_option`; the field begins with "ca_file", "cert_file" or "key_file"
[[nodiscard]] inline result<tls_context> tls_context_for(tls_files const& files, tls_trust& trust) {
    using asio::ssl::context;
    auto const now = std::chrono::steady_clock::now();
    bool const of_system = files.authorities.empty() && files.certificate.empty() && files.key.empty();
    if (of_system && now < trust.until) return std::static_pointer_cast<context>(trust.context);

    auto const made = std::make_shared<context>(context::tls_client);
    asio::error_code ec, ignored;
    made->set_options(context::default_workarounds | context::no_tlsv1 | context::no_tlsv1_1, ignored);
    // OpenSSL would ask the terminal.
    made->set_password_callback([](std::size_t, context::password_purpose) { return std::string{}; }, ignored);
    if (files.authorities.empty()) {
        trust_system(*made);
    } else {
        made->load_verify_file(files.authorities, ec);
        if (ec) return fail(discovery::discovery_error::bad_option, 0, "ca_file");
        // The file may have the issuing authority without its root.
        ::X509_VERIFY_PARAM_set_flags(::SSL_CTX_get0_param(made->native_handle()), X509_V_FLAG_PARTIAL_CHAIN);
    }
    if (!files.certificate.empty() && !files.key.empty()) {
        if (auto const shown = show_certificate(*made, files); !shown) return fail(shown.error());
    }
    if (of_system) trust = {made, now + std::chrono::minutes{10}};
    return made;
}

} // namespace detail

/// The client's side of one TLS connection. Its socket must outlive it.
struct tls_stream : asio::ssl::stream<asio::ip::tcp::socket&> {
    tls_stream(asio::ip::tcp::socket& socket, asio::ssl::context& context) : stream{socket, context} {
        auto const note_request = [](SSL*, void* self) {
            static_cast<tls_stream*>(self)->wants_certificate_ = true;
            return 1;
        };
        ::SSL_set_cert_cb(native_handle(), note_request, this);
    }
    tls_stream(tls_stream const&) = delete;
    tls_stream& operator=(tls_stream const&) = delete;

    /// Sends close_notify (RFC 8446, 6.1), and does not wait for that of the server.
    ~tls_stream() {
        if (!next_layer().is_open() || ::SSL_is_init_finished(native_handle()) != 1) return;
        asio::error_code failed;
        next_layer().non_blocking(true, failed);
        ::SSL_set_shutdown(native_handle(), SSL_RECEIVED_SHUTDOWN);
        if (!failed) shutdown(failed);
    }

    /// Names the host that the certificate has to be for.
    [[nodiscard]] bool expect_host(http_origin const& origin) {
        asio::error_code failed;
        set_verify_mode(asio::ssl::verify_peer, failed);
        if (failed) return false;
        std::string host = origin.host();
        X509_VERIFY_PARAM* const wanted = ::SSL_get0_param(native_handle());
        if (!origin.where.is_host_name()) return ::X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str()) == 1;
        if (host.ends_with('.')) host.pop_back();
        ::X509_VERIFY_PARAM_set_hostflags(wanted, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
        return ::X509_VERIFY_PARAM_set1_host(wanted, host.c_str(), host.size()) == 1 &&
               ::SSL_ctrl(native_handle(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data()) == 1;
    }

    /// Returns the error for a connection that has ended with `ec` before the server's first answer.
    [[nodiscard]] error failure(asio::error_code const& ec) {
        using enum discovery::discovery_error;
        if (long const verdict = ::SSL_get_verify_result(native_handle()); verdict != X509_V_OK)
            return {untrusted_server, 0, detail::why_untrusted(verdict)};
        int const reason = detail::tls_reason_code(ec);
        // With TLS 1.3, the server refuses a certificate after the handshake, and its alert may get lost.
        if (wants_certificate_) {
            bool const has_one = ::SSL_get_certificate(native_handle()) != nullptr;
            char const* const words = reason != 0 ? detail::tls_reason(ec) : "the server closed the connection";
            return {has_one ? certificate_refused : certificate_missing, 0, words};
        }
        if (reason == SSL_R_WRONG_VERSION_NUMBER || reason == SSL_R_PACKET_LENGTH_TOO_LONG)
            return {not_tls, 0, detail::tls_reason(ec)};
        if (reason != 0) return {tls_failed, 0, detail::tls_reason(ec)};
        if (::SSL_is_init_finished(native_handle()) != 1) return {not_tls, 0, "the server closed the connection"};
        bool const of_system = ec.category() == asio::error::get_system_category();
        return {unavailable, of_system ? system_code(ec) : 0, "the server closed the connection without a response"};
    }

    /// Returns the error for a failure of TLS after the answer has begun.
    [[nodiscard]] static error failure_in_answer(asio::error_code const& ec) {
        using enum discovery::discovery_error;
        if (detail::tls_reason_code(ec) != 0) return {tls_failed, 0, detail::tls_reason(ec)};
        return {unavailable, 0,
                "the response may be truncated; the server must send its length or end it with close_notify"};
    }

private:
    bool wants_certificate_ = false; ///< the server has asked for one
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
#endif
