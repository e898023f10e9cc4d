#include <memory>

#include <nats/nats.h>

#include <postrider/publisher/nats.hpp>

#include "bench/publishers/race.hpp"
#include "support/servers/nats_server.hpp"

namespace postrider::bench {
namespace {

constexpr const char* subject = "account.changed";
constexpr std::int64_t patience_ms = 60'000;

void expect(natsStatus status) {
  if (status != NATS_OK) throw std::runtime_error(natsStatus_GetText(status));
}

void publish_async(jsCtx* context, std::size_t number) {
  natsMsg* message = nullptr;
  expect(
      natsMsg_Create(&message, subject, nullptr, payload.data(), static_cast<int>(payload.size())));
  const auto headers = bare_headers(number);
  for (const auto& [name, value] : headers)
    expect(natsMsgHeader_Set(message, name, value.c_str()));
  expect(natsMsgHeader_Set(message, "Nats-Msg-Id", (headers[0].second + ":1:" + subject).c_str()));
  expect(js_PublishMsgAsync(context, &message, nullptr));
}

void send_to_nats(const std::string& url, std::size_t messages) {
  natsConnection* client = nullptr;
  expect(natsConnection_ConnectTo(&client, url.c_str()));
  const std::shared_ptr<natsConnection> client_owner(client, natsConnection_Destroy);
  jsOptions options;
  jsOptions_Init(&options);
  options.PublishAsync.MaxPending = window;
  options.PublishAsync.StallWait = patience_ms;
  // Without a handler libnats would not even read the acknowledgements.
  options.PublishAsync.ErrHandler = [](jsCtx*, jsPubAckErr*, void*) {};
  jsCtx* context = nullptr;
  expect(natsConnection_JetStream(&context, client, &options));
  const std::shared_ptr<jsCtx> context_owner(context, jsCtx_Destroy);
  for (std::size_t number = 1; number <= messages; ++number)
    publish_async(context, number);
  expect(js_PublishAsyncComplete(context, nullptr));
}

}  // namespace

void race_nats(const Race& race) {
  const testing::NatsServer server;
  server.add_stream("account");
  const auto clear = [&](std::size_t messages) {
    const auto state = server.api("STREAM.INFO.account");
    if (state.find("\"messages\":" + std::to_string(messages)) == std::string::npos) {
      throw std::runtime_error("the stream lacks messages: " + state);
    }
    server.api("STREAM.DELETE.account");
    server.add_stream("account");
  };
  NatsOptions options;
  options.url = server.url();
  race({.bare = [&](std::size_t messages) { send_to_nats(server.url(), messages); },
        .publisher = [&] { return make_nats_publisher(options); },
        .clear = clear,
        .divisor = 2});
}

}  // namespace postrider::bench
