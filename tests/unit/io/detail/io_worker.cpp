// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Blocking jobs run in order on one thread, and shutdown finishes them but cancels their handlers.
#include <peerkit/io/detail/io_worker.hpp>

#include "unit/net/support.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <cstddef>
#include <future>
#include <memory>
#include <thread>
#include <vector>

using namespace net_test;
using peerkit::net::detail::io_worker;

TEST_CASE("jobs share one background thread, and their handlers run in order on the executor") {
    asio::io_context loop;
    io_worker worker{loop.get_executor(), nullptr};
    std::vector<std::thread::id> threads;
    for (std::size_t i = 0; i < 100; ++i) {
        REQUIRE(worker.start() == 0);
        worker.submit([] { return std::this_thread::get_id(); },
                      [&, i](std::thread::id thread) {
                          CHECK(threads.size() == i);
                          threads.push_back(thread);
                      });
    }
    REQUIRE(eventually(loop, [&] { return threads.size() == 100; }));
    CHECK(threads == std::vector<std::thread::id>(100, threads.front()));
    CHECK(threads.front() != std::this_thread::get_id());
}

TEST_CASE("join finishes all jobs and cancels their handlers") {
    asio::io_context loop;
    io_worker worker{loop.get_executor(), nullptr};
    REQUIRE(worker.start() == 0);
    int finished = 0, handled = 0;
    for (int i = 0; i < 100; ++i) worker.submit([&] { return ++finished; }, [&](int) { ++handled; });
    worker.post([&] { ++handled; });
    worker.join();
    CHECK(finished == 100);
    loop.run();
    CHECK(handled == 0);
}

TEST_CASE("detach releases the handlers at once, and a blocked job may outlive the executor") {
    std::promise<void> unblock;
    auto const finished = std::make_shared<std::promise<void>>();
    std::future<void> const has_finished = finished->get_future();
    {
        asio::io_context loop;
        auto worker = std::make_shared<io_worker>(loop.get_executor(), nullptr);
        REQUIRE(worker->start() == 0);
        auto const job = [finished, unblocked = unblock.get_future().share()] {
            unblocked.wait();
            finished->set_value();
            return 0;
        };
        worker->submit(job, [worker](int) {}); // as in a backup, the handler is the worker's only owner
        std::weak_ptr<io_worker> const weak = worker;
        io_worker& unowned = *worker;
        worker.reset();
        unowned.detach();
        CHECK(weak.expired());
    }
    unblock.set_value();
    has_finished.wait();
}
