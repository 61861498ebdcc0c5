// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stands in for the header of Visual Studio: what its <future> needs.
#pragma once

namespace Concurrency {

template <typename>
struct task {
    void wait();
};
task<void> create_task(auto);

} // namespace Concurrency
