// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One peerkit node. Commands run on its event loop, except those that measure calls from an application thread.
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/read_config.hpp>
#include <peerkit/net/streams.hpp>
#include <peerkit/net/thread_pubsub.hpp>
#include <peerkit/net/thread_replicated_map.hpp>

#include <asio/co_spawn.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <asio/use_future.hpp>
#include <asio/write.hpp>

#include <exception>
#include <future>
#include <optional>
#include <shared_mutex>
#include <unordered_map>

#include <links/driver.hpp>

namespace {

using namespace links;
using namespace peerkit;
using net::or_throw;
using task = asio::awaitable<void>;

constexpr std::string_view topic = "ticks";
constexpr std::chrono::minutes timeout{2};

void exit_on_error(std::exception_ptr const& thrown) {
    try {
        if (thrown) std::rethrow_exception(thrown);
    } catch (std::exception const& failure) {
        check(false, failure.what());
    }
}

class node_driver {
public:
    explicit node_driver(net::node_config config) : thread_{or_throw(net::node_thread::start(std::move(config)))} {
        on_loop("members", [this](arguments const&) { respond(node_.alive_count()); });
        add_topic_commands();
        add_stream_commands();
        add_request_commands();
        add_replicated_commands();
        add_partitioned_commands();
    }
    [[noreturn]] void run() { serve(handlers_); }

private:
    void add_topic_commands() {
        on_loop("open_topics", [this](arguments const& args) {
            topics_.emplace(or_throw(net::pubsub::open(node_, topic_options(args))));
        });
        handlers_["open_thread_topics"] = [this](arguments const& args) {
            thread_topics_.emplace(or_throw(net::thread_pubsub::open(thread_, topic_options(args))));
        };
        on_loop("subscribe", [this](arguments const&) {
            subscription_ = or_throw(topics_->subscribe(
                topic, [this](data::topic_message const& message) { incoming_.receive(message.text()); },
                [](data::topic_gap const& gap) { check(false, "lost " + std::to_string(gap.count) + " messages"); }));
        });
        on_loop("subscribers", [this](arguments const&) {
            respond((topics_ ? topics_->subscribers(topic) : thread_topics_->subscribers(topic)).size());
        });
        on_loop("publish", [this](arguments const& args) { return publish(topic_load{args}); });
        on_loop("publish_now", [this](arguments const& args) { return publish_now(topic_load{args}); });
        handlers_["thread_publish_now"] = [this](arguments const& args) {
            topic_load{args}.run(
                [&](std::string_view message) { or_throw(thread_topics_->publish_now(topic, message)); });
        };
    }
    /// The only argument, which is optional, is the queue size in bytes.
    static data::topic_options topic_options(arguments const& args) {
        if (args.empty()) return {};
        return {.queue_bytes = args[0], .total_bytes = args[0]};
    }
    task publish(topic_load load) {
        asio::steady_timer timer{node_.executor()};
        for (std::size_t i = 0; i < load.count; ++i) {
            if (load.is_early(i)) {
                timer.expires_at(load.due(i));
                co_await timer.async_wait(asio::use_awaitable);
            }
            or_throw(co_await topics_->publish(topic, load.message(i), timeout));
        }
    }
    task publish_now(topic_load load) {
        std::size_t const per_turn = chunk_size / load.size;
        for (std::size_t i = 0; i < load.count; ++i) {
            or_throw(topics_->publish_now(topic, load.message(i)));
            if (i % per_turn == 0) co_await asio::post(node_.executor(), asio::use_awaitable);
        }
    }

    /// The same commands as in tcp.cpp, but `send` spreads its streams over all members.
    void add_stream_commands() {
        on_loop("open_streams", [this](arguments const&) {
            streams_.emplace(or_throw(net::streams::open(node_, {.max_streams = 1024, .max_streams_per_member = 512})));
        });
        on_loop("listen", [this](arguments const&) { listener_.emplace(or_throw(streams_->listen("copy"))); });
        on_loop("accept", [this](arguments const& args) {
            for (std::size_t i = 0; i < args.at(1); ++i)
                asio::co_spawn(node_.executor(), receive_stream(), exit_on_error);
        });
        on_loop("start_sending", [this](arguments const& args) {
            auto const members = node_.members({.others = true});
            for (std::size_t i = 0; i < args.at(1); ++i) {
                senders_.push_back(asio::co_spawn(node_.executor(),
                                                  send_stream(members.at(i % members.size()).id, args.at(0)),
                                                  asio::use_future(&exit_on_error)));
            }
        });
        handlers_["send"] = [this](arguments const& args) {
            handlers_["start_sending"](args);
            for (auto& finished : std::exchange(senders_, {})) finished.get();
        };
    }
    task send_stream(node_id member, std::size_t total) {
        net::stream stream = or_throw(co_await streams_->connect(member, "copy"));
        for (std::size_t offset = 0; offset < total; offset += chunk_size) {
            auto const chunk = payload_at(offset, std::min(chunk_size, total - offset));
            co_await asio::async_write(stream, asio::buffer(chunk), asio::use_awaitable);
        }
        or_throw(co_await stream.finish());
    }
    task receive_stream() {
        net::stream stream = or_throw(co_await listener_->accept());
        std::vector<std::byte> buffer(chunk_size);
        std::size_t offset = 0;
        while (std::size_t const size = or_throw(co_await stream.receive_some(buffer))) {
            incoming_.receive_at(offset, as_text(byte_view{buffer}.first(size)));
            offset += size;
        }
    }

    void add_request_commands() {
        constexpr std::size_t response_size = 100;
        on_loop("serve_requests", [this](arguments const&) {
            node_.on_topic("echo", [](gossip::incoming const& request) {
                return std::string{request.text().substr(0, response_size)};
            });
        });
        on_loop("request_counters", [this](arguments const&) {
            respond(node_.counters().messages_delivered);
            respond(node_.counters().requests_repeated);
        });
        concurrently("request", [this](map_load load, std::size_t& next) -> task {
            node_id const server = peer();
            while (next < load.count) {
                std::string_view const payload = load.value(next++);
                auto const response =
                    or_throw(co_await node_.request(server, "echo", payload, std::chrono::seconds{30}));
                check(as_text(response) == payload.substr(0, response_size), "wrong response to a request");
            }
        });
    }

    void add_replicated_commands() {
        handlers_["open_replicated"] = [this](arguments const&) {
            replicated_.emplace(or_throw(net::thread_replicated_map::open(thread_, "replicated")));
        };
        handlers_["replicated_keys"] = [this](arguments const&) { respond(replicated_->status().keys); };
        on_loop("replicated_set", for_each_entry([this](std::string const& key, std::string_view value) {
                    or_throw(replicated_->set(key, value));
                }));
        handlers_["replicated_get"] = for_each_entry([this](std::string const& key, std::string_view value) {
            check(replicated_->get(key) == value, "missing or wrong value in the replicated map");
        });
        handlers_["locked_set"] =
            for_each_entry([this](std::string const& key, std::string_view value) { locked_map_[key] = value; });
        handlers_["locked_get"] = for_each_entry([this](std::string const& key, std::string_view value) {
            check(locked_get(key) == value, "wrong value in the unordered_map");
        });
    }
    std::string locked_get(std::string const& key) {
        std::shared_lock const lock{mutex_};
        return locked_map_.at(key);
    }

    void add_partitioned_commands() {
        on_loop("open_partitioned", [this](arguments const& args) { // COPIES WEIGHT
            data::partition_options const options{.copies = args.at(0),
                                                  .weight = static_cast<std::uint32_t>(args.at(1))};
            partitioned_.emplace(or_throw(net::partitioned_map::open(node_, "partitioned", options)));
        });
        on_loop("partitioned_keys", [this](arguments const&) { respond(partitioned_->status().keys); });
        on_loop("participants", [this](arguments const&) { respond(partitioned_->status().holders); });
        on_loop("is_balanced", [this](arguments const&) {
            auto const status = partitioned_->status();
            respond(status.is_ready && status.lag == 0);
        });
        on_loop("hand_over", [this](arguments const&) -> task { or_throw(co_await partitioned_->hand_over(timeout)); });
        concurrently("set", [this](map_load load, std::size_t& next) -> task {
            for (std::size_t i = next++; i < load.count; i = next++)
                or_throw(co_await partitioned_->set(load.key(i), load.value(i)));
        });
        concurrently("get", [this](map_load load, std::size_t& next) -> task {
            for (std::size_t i = next++; i < load.count; i = next++) {
                auto const value = or_throw(co_await partitioned_->get(load.key(i)));
                check(value == load.value(i), "missing or wrong value in the partitioned map");
            }
        });
    }

    /// Adds a command that runs on the event loop. The handler may be a coroutine.
    template <typename Handler>
    void on_loop(std::string const& name, Handler handler) {
        handlers_[name] = [this, handler](arguments const& args) {
            thread_.call([&](net::node&) { return handler(args); });
        };
    }
    /// Adds a command that runs one worker per operation in flight. They share the index of the next operation.
    void concurrently(std::string const& name, std::function<task(map_load, std::size_t&)> const& worker) {
        handlers_[name] = [this, worker](arguments const& args) {
            map_load const load{args};
            std::size_t next = 0;
            std::vector<std::future<void>> workers;
            for (std::size_t i = 0; i < load.in_flight; ++i)
                workers.push_back(
                    asio::co_spawn(node_.executor(), worker(load, next), asio::use_future(&exit_on_error)));
            for (auto& finished : workers) finished.get();
        };
    }
    template <typename Visit>
    static commands::mapped_type for_each_entry(Visit visit) {
        return [visit](arguments const& args) {
            map_load load{args};
            for (std::size_t i = 0; i < load.count; ++i) visit(load.key(i), load.value(i));
        };
    }
    node_id peer() const { return node_.members({.others = true}).at(0).id; }

    receiver incoming_;
    commands handlers_ = incoming_.handlers();
    net::node_thread thread_;
    net::node& node_ = *thread_.call([](net::node& local_node) { return &local_node; });
    std::optional<net::pubsub> topics_;
    std::optional<net::thread_pubsub> thread_topics_;
    net::subscription subscription_;
    std::optional<net::streams> streams_;
    std::optional<net::stream_listener> listener_;
    std::vector<std::future<void>> senders_;
    std::optional<net::thread_replicated_map> replicated_;
    std::optional<net::partitioned_map> partitioned_;
    std::unordered_map<std::string, std::string> locked_map_;
    std::shared_mutex mutex_;
};

} // namespace

int main(int argc, char** argv) {
    check(argc == 4, "usage: link_peerkit KEY_FILE PORT PEERS");
    node_driver{or_throw(net::read_config(argv[1], argv[2], argv[3]))}.run();
}
