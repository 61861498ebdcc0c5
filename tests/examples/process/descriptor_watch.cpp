// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the warning about file descriptors.
#include <process/descriptor_watch.hpp>

#include <doctest/doctest.h>

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>
#include <vector>

namespace {

/// Lowers the limit of this process, and opens and closes descriptors below it.
class few_descriptors {
public:
    explicit few_descriptors(rlim_t most) {
        ::getrlimit(RLIMIT_NOFILE, &before_);
        rlimit const now{most, before_.rlim_max};
        ::setrlimit(RLIMIT_NOFILE, &now);
    }
    ~few_descriptors() {
        release();
        ::setrlimit(RLIMIT_NOFILE, &before_);
    }
    few_descriptors(few_descriptors const&) = delete;
    few_descriptors& operator=(few_descriptors const&) = delete;

    void use_up() {
        for (int one = ::open("/dev/null", O_RDONLY); one >= 0; one = ::open("/dev/null", O_RDONLY))
            held_.push_back(one);
    }
    void release() {
        for (int const one : held_) ::close(one);
        held_.clear();
    }

private:
    rlimit before_{};
    std::vector<int> held_;
};

} // namespace

TEST_CASE("a process that runs out of file descriptors is warned once, with numbers and a remedy") {
    few_descriptors limited{100};
    asio::io_context loop;
    process::descriptor_watch watch{loop, [](std::string const&) {}};
    CHECK_FALSE(watch.check());
    limited.use_up();
    auto const warning = watch.check();
    REQUIRE(warning);
    CHECK(warning->find("100 of 100 file descriptors") != std::string::npos);
    CHECK(warning->find("ulimit -n") != std::string::npos);
    CHECK_FALSE(watch.check());

    limited.release();
    CHECK_FALSE(watch.check());
    limited.use_up();
    CHECK(watch.check());
    limited.release(); // the sanitizer of g++ needs descriptors to check the destructors
}
