// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/metrics_writer.hpp.
#ifndef PEERKIT_CORE_DETAIL_METRICS_WRITER_IPP
#define PEERKIT_CORE_DETAIL_METRICS_WRITER_IPP

#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/metrics_writer.hpp>

#include <array>
#include <charconv>
#include <chrono>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE

namespace detail {

/// Seconds in the form "0.001" or "1.0", which OpenMetrics asks for in bounds.
[[nodiscard]] inline std::string seconds_text(duration span) {
    std::array<char, 64> digits{};
    double const seconds = std::chrono::duration<double>{span}.count();
    auto const end = std::to_chars(digits.data(), digits.data() + digits.size(), seconds, std::chars_format::fixed);
    std::string text{digits.data(), static_cast<std::size_t>(end.ptr - digits.data())};
    if (text.find('.') == text.npos) text += ".0";
    return text;
}

/// A value of a label. Bytes that are no UTF-8 become U+FFFD.
inline void append_escaped(std::string& to, std::string_view value) {
    for (std::size_t i = 0; i < value.size();) {
        utf8_character const c = utf8_at(value, i);
        if (!c.valid)
            to += "\xef\xbf\xbd";
        else if (value[i] == '\n')
            to += "\\n";
        else if (value[i] == '"' || value[i] == '\\')
            (to += '\\') += value[i];
        else
            to += value.substr(i, c.size);
        i += c.size;
    }
}

} // namespace detail

PEERKIT_DECL std::string_view content_type(metrics_format format) noexcept {
    return format == metrics_format::open_metrics ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                                                  : "text/plain; version=0.0.4; charset=utf-8";
}

PEERKIT_DECL metrics_format accepted_metrics(std::string_view accept) noexcept {
    constexpr std::string_view open = "application/openmetrics-text";
    unsigned const wanted = detail::accepted_quality(accept, open).value_or(0);
    bool const named = accept.find(open) != accept.npos; // not by */*
    return named && wanted != 0 && wanted >= detail::accepted_quality(accept, "text/plain").value_or(0)
               ? metrics_format::open_metrics
               : metrics_format::prometheus;
}

PEERKIT_DECL metrics_writer::metrics_writer(std::string_view prefix, metrics_format format)
    : prefix_{prefix}, format_{format} {}

PEERKIT_DECL metrics_writer::metrics_writer(std::string_view prefix, metric_visitor visit)
    : prefix_{prefix}, format_{}, visit_{std::move(visit)} {}

PEERKIT_DECL metrics_writer& metrics_writer::gauge(std::string_view name, std::string_view help) {
    return family(name, "", metric_type::gauge, help);
}

PEERKIT_DECL metrics_writer& metrics_writer::counter(std::string_view name, std::string_view help) {
    return family(name, "_total", metric_type::counter, help);
}

PEERKIT_DECL metrics_writer& metrics_writer::info(std::string_view help, labels with) {
    family("", "_info", metric_type::gauge, help);
    return sample(1, with);
}

PEERKIT_DECL metrics_writer& metrics_writer::histogram(std::string_view name, std::string_view help,
                                                       std::span<duration const> bounds,
                                                       std::span<std::uint64_t const> counts, duration sum) {
    family(name, "", metric_type::histogram, help);
    std::uint64_t all = 0;
    for (std::size_t i = 0; i < counts.size(); ++i) {
        all += counts[i];
        std::string const bound = i < bounds.size() ? detail::seconds_text(bounds[i]) : "+Inf";
        put("_bucket", std::to_string(all), static_cast<double>(all), {{"le", bound}});
    }
    put("_sum", detail::seconds_text(sum), std::chrono::duration<double>{sum}.count(), {});
    return put("_count", std::to_string(all), static_cast<double>(all), {});
}

PEERKIT_DECL metrics_writer& metrics_writer::sample(std::uint64_t value, labels with) {
    return put(suffix_, std::to_string(value), static_cast<double>(value), with);
}

PEERKIT_DECL metrics_writer& metrics_writer::seconds(duration value, labels with) {
    return put(suffix_, detail::seconds_text(value), std::chrono::duration<double>{value}.count(), with);
}

PEERKIT_DECL metrics_writer& metrics_writer::set_prefix(std::string_view prefix) {
    prefix_ = prefix;
    return *this;
}

PEERKIT_DECL std::string metrics_writer::text() && {
    if (format_ == metrics_format::open_metrics) text_ += "# EOF\n";
    return std::move(text_);
}

PEERKIT_DECL metrics_writer& metrics_writer::family(std::string_view name, std::string_view suffix, metric_type type,
                                                    std::string_view help) {
    name_ = prefix_;
    if (!name.empty()) (name_ += '_') += name;
    suffix_ = suffix;
    type_ = type;
    if (visit_) {
        help_ = help;
        return *this;
    }
    constexpr std::array<std::string_view, 3> type_names{"counter", "gauge", "histogram"};
    bool const is_info = suffix == "_info" && format_ == metrics_format::open_metrics;
    // A family of OpenMetrics has the name without the suffix.
    std::string const called = format_ == metrics_format::open_metrics ? name_ : name_ + suffix_;
    ((((text_ += "# HELP ") += called) += ' ') += help) += '\n';
    ((((text_ += "# TYPE ") += called) += ' ') += is_info ? "info" : type_names[static_cast<std::size_t>(type)]) +=
        '\n';
    return *this;
}

PEERKIT_DECL metrics_writer& metrics_writer::put(std::string_view suffix, std::string_view text, double value,
                                                 labels with) {
    if (visit_) {
        visit_({name_, name_ + std::string{suffix}, help_, type_, with, value});
        return *this;
    }
    (text_ += name_) += suffix;
    char before = '{';
    for (label const& one : with) {
        ((text_ += before) += one.name) += "=\"";
        detail::append_escaped(text_, one.value);
        text_ += '"';
        before = ',';
    }
    if (before == ',') text_ += '}';
    ((text_ += ' ') += text) += '\n';
    return *this;
}

PEERKIT_END_NAMESPACE

#endif
