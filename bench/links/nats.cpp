// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A NATS client over TLS. Commands: `publish` (see `topic_load`), `subscribe` and those of `receiver`.
#include <nats/nats.h>

#include <links/driver.hpp>

namespace {

using namespace links;

void check_status(natsStatus status) {
    if (status != NATS_OK) check(false, std::string{"NATS: "} + natsStatus_GetText(status));
}

void on_message(natsConnection*, natsSubscription*, natsMsg* message, void* incoming) {
    auto const size = static_cast<std::size_t>(natsMsg_GetDataLength(message));
    static_cast<receiver*>(incoming)->receive({natsMsg_GetData(message), size});
    natsMsg_Destroy(message);
}

} // namespace

int main(int argc, char** argv) {
    check(argc == 3, "usage: link_nats buffered|immediate URL");
    natsOptions* options = nullptr;
    check_status(natsOptions_Create(&options));
    check_status(natsOptions_SetSendAsap(options, std::string_view{argv[1]} == "immediate"));
    check_status(natsOptions_SetURL(options, argv[2]));
    check_status(natsOptions_SetSecure(options, true));
    check_status(natsOptions_LoadCATrustedCertificates(options, "ca.pem"));
    check_status(natsOptions_SetExpectedHostname(options, "localhost"));
    natsConnection* connection = nullptr;
    check_status(natsConnection_Connect(&connection, options));

    receiver incoming;
    natsSubscription* subscription = nullptr;
    commands handlers = incoming.handlers();
    handlers["subscribe"] = [&](arguments const&) {
        check_status(natsConnection_Subscribe(&subscription, connection, "ticks", on_message, &incoming));
        check_status(natsSubscription_SetPendingLimits(subscription, -1, -1));
        check_status(natsConnection_Flush(connection));
    };
    handlers["publish"] = [&](arguments const& args) {
        topic_load{args}.run([&](std::string_view message) {
            check_status(natsConnection_Publish(connection, "ticks", message.data(), static_cast<int>(message.size())));
        });
    };
    serve(handlers);
}
