// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A Zenoh session. Commands: `publish` (see `topic_load`), `subscribe`, `subscribers` and those of `receiver`.
// alone: clang-tidy also sees this file where Zenoh is not installed.
#if __has_include(<zenoh.h>)
#    include <zenoh.h>

#    include <links/driver.hpp>

namespace {

using namespace links;

void on_sample(z_loaned_sample_t* sample, void* incoming) {
    auto slices = z_bytes_get_slice_iterator(z_sample_payload(sample));
    for (z_view_slice_t slice; z_bytes_slice_iterator_next(&slices, &slice);) {
        auto const* const data = reinterpret_cast<char const*>(z_slice_data(z_loan(slice)));
        static_cast<receiver*>(incoming)->receive({data, z_slice_len(z_loan(slice))});
    }
}

} // namespace

int main(int argc, char** argv) {
    check(argc == 2, "usage: link_zenoh CONFIG_JSON");
    z_owned_config_t config;
    check(zc_config_from_str(&config, argv[1]) == Z_OK, "invalid Zenoh configuration");
    z_owned_session_t session;
    check(z_open(&session, z_move(config), nullptr) == Z_OK, "cannot open a Zenoh session");
    z_view_keyexpr_t topic;
    z_view_keyexpr_from_str(&topic, "ticks");
    z_publisher_options_t options;
    z_publisher_options_default(&options);
    options.congestion_control = Z_CONGESTION_CONTROL_BLOCK;
    z_owned_publisher_t publisher;
    check(z_declare_publisher(z_loan(session), &publisher, z_loan(topic), &options) == Z_OK,
          "cannot declare a Zenoh publisher");

    receiver incoming;
    commands handlers = incoming.handlers();
    handlers["subscribe"] = [&](arguments const&) {
        z_owned_closure_sample_t callback;
        z_closure_sample(&callback, on_sample, nullptr, &incoming);
        check(z_declare_background_subscriber(z_loan(session), z_loan(topic), z_move(callback), nullptr) == Z_OK,
              "cannot subscribe with Zenoh");
    };
    handlers["subscribers"] = [&](arguments const&) {
        z_matching_status_t status{};
        respond(z_publisher_get_matching_status(z_loan(publisher), &status) == Z_OK && status.matching);
    };
    handlers["publish"] = [&](arguments const& args) {
        topic_load{args}.run([&](std::string_view message) {
            z_owned_bytes_t bytes;
            z_bytes_copy_from_buf(&bytes, reinterpret_cast<std::uint8_t const*>(message.data()), message.size());
            check(z_publisher_put(z_loan(publisher), z_move(bytes), nullptr) == Z_OK, "cannot publish with Zenoh");
        });
    };
    serve(handlers);
}
#endif
