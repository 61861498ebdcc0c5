// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes metrics in the text formats of Prometheus.
#ifndef PEERKIT_CORE_METRICS_WRITER_HPP
#define PEERKIT_CORE_METRICS_WRITER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

/// The text format of metrics.
enum class metrics_format : std::uint8_t {
    prometheus,   ///< Prometheus text format 0.0.4
    open_metrics, ///< OpenMetrics 1.0.0
};

/// Returns the value of the header `Content-Type` for a format.
[[nodiscard]] PEERKIT_DECL std::string_view content_type(metrics_format format) noexcept;
/// Returns the format that a client prefers by its header `Accept`. OpenMetrics only if the header names it.
[[nodiscard]] PEERKIT_DECL metrics_format accepted_metrics(std::string_view accept) noexcept;

/// The type of a metric family, as in Prometheus.
enum class metric_type : std::uint8_t { counter, gauge, histogram };

/// A label of a sample.
struct metric_label {
    std::string_view name{};
    std::string_view value{};
};

/// One sample of a metric. Its views are valid only during the call that receives it.
struct metric_sample {
    std::string_view family; ///< such as `peerkit_node_probes`; the samples of a family follow each other
    /// The family with its suffix: `_total` for a counter, and `_bucket`, `_sum` or `_count` for a histogram, whose
    /// buckets are cumulative and have their upper bound in the label `le`.
    std::string_view name;
    std::string_view help;
    metric_type type{};
    std::span<metric_label const> labels;
    double value = 0;
};

/// A function that receives samples.
using metric_visitor = plain_function<metric_sample const&>;

/// Writes metrics, one family after the other. Values of labels are escaped.
///
/// @par Example
/// @code
/// metrics_writer out{"shop"};
/// out.counter("orders", "Orders since the start.").sample(7, {{"country", "NL"}});
/// send(std::move(out).text()); // ... shop_orders_total{country="NL"} 7
/// @endcode
class metrics_writer {
public:
    /// A label of a sample.
    using label = metric_label;
    /// The labels of a sample.
    using labels = std::initializer_list<label>;

    /// Creates an empty text.
    /// @param prefix the beginning of all names, without an underscore at its end
    /// @param format the text format
    PEERKIT_DECL explicit metrics_writer(std::string_view prefix, metrics_format format = metrics_format::prometheus);
    /// Passes each sample to a function instead of writing text.
    PEERKIT_DECL metrics_writer(std::string_view prefix, metric_visitor visit);

    /// Begins a family of values that go up and down. `help` is written as it is: no line breaks or backslashes.
    PEERKIT_DECL metrics_writer& gauge(std::string_view name, std::string_view help);
    /// Begins a family of values that only grow. `name` is without the suffix `_total`, which is added.
    PEERKIT_DECL metrics_writer& counter(std::string_view name, std::string_view help);
    /// Writes the family `<prefix>_info`, whose labels describe the program.
    PEERKIT_DECL metrics_writer& info(std::string_view help, labels with);
    /// Writes a family that counts durations.
    /// @param bounds upper bounds, ascending
    /// @param counts `counts[i]` durations were at most `bounds[i]` and longer than the bound before. One more count at
    /// the end is for those above all bounds.
    /// @param sum the sum of all durations
    PEERKIT_DECL metrics_writer& histogram(std::string_view name, std::string_view help,
                                           std::span<duration const> bounds, std::span<std::uint64_t const> counts,
                                           duration sum);

    /// Writes one value of the family that was begun last. Each set of labels may occur only once in a family.
    PEERKIT_DECL metrics_writer& sample(std::uint64_t value, labels with = {});
    /// Writes one value in seconds.
    PEERKIT_DECL metrics_writer& seconds(duration value, labels with = {});
    /// Changes the beginning of the names of further families.
    PEERKIT_DECL metrics_writer& set_prefix(std::string_view prefix);

    /// Returns the text. The writer must not be used afterwards.
    [[nodiscard]] PEERKIT_DECL std::string text() &&;

private:
    PEERKIT_DECL metrics_writer& family(std::string_view name, std::string_view suffix, metric_type type,
                                        std::string_view help);
    PEERKIT_DECL metrics_writer& put(std::string_view suffix, std::string_view text, double value, labels with);

    std::string prefix_;
    metrics_format format_;
    std::string text_{};
    std::string name_{};   ///< of the family
    std::string suffix_{}; ///< of its samples
    std::string help_{};
    metric_type type_{};
    metric_visitor visit_{};
};

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/core/detail/metrics_writer.ipp>
#endif

#endif
