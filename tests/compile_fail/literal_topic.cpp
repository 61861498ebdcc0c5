// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A literal that is not a topic does not compile, and the error says what a topic is.
// expect: a_topic_has_1_to_63_letters_digits
#include <peerkit/net/message.hpp>

#if PEERKIT_COMPILE_FAIL
constexpr peerkit::net::literal_topic topic{"two words"};
#else
constexpr peerkit::net::literal_topic topic{"two-words"};
#endif
