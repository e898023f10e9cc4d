#include "support/servers/nats_server.hpp"

#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <thread>
#include <utility>

#include <nats/nats.h>

namespace postrider::testing {
namespace {

constexpr std::int64_t patience_ms = 60'000;

void must(natsStatus status) {
  if (status != NATS_OK) throw std::runtime_error(natsStatus_GetText(status));
}

/// Owns what `create` stores in its first parameter.
template <class T, class Create, class... Arguments>
std::shared_ptr<T> make(void (*destroy)(T*), Create create, Arguments... arguments) {
  T* made = nullptr;
  must(create(&made, arguments...));
  return {made, destroy};
}

std::shared_ptr<natsConnection> connect(const std::string& url, bool tls) {
  const auto options = make(natsOptions_Destroy, natsOptions_Create);
  must(natsOptions_SetURL(options.get(), url.c_str()));
  must(natsOptions_SetTimeout(options.get(), patience_ms));
  must(natsOptions_SetAllowReconnect(options.get(), false));
  // Only when needed: it loads all authorities of the system, which is slow.
  if (tls) must(natsOptions_SkipServerVerification(options.get(), true));
  return make(natsConnection_Destroy, natsConnection_Connect, options.get());
}

std::shared_ptr<jsCtx> jetstream(natsConnection* client) {
  jsOptions options;
  jsOptions_Init(&options);
  options.Wait = patience_ms;
  return make(jsCtx_Destroy, natsConnection_JetStream, client, &options);
}

NatsMessage copy_of(natsMsg* message) {
  NatsMessage copy;
  copy.subject = natsMsg_GetSubject(message);
  copy.body.assign(natsMsg_GetData(message),
                   static_cast<std::size_t>(natsMsg_GetDataLength(message)));
  const char** names = nullptr;
  int count = 0;
  if (natsMsgHeader_Keys(message, &names, &count) != NATS_OK) return copy;
  const std::shared_ptr<void> owner(names, std::free);
  for (int i = 0; i < count; ++i) {
    const char* value = nullptr;
    must(natsMsgHeader_Get(message, names[i], &value));
    copy.headers[names[i]] = value;
  }
  return copy;
}

}  // namespace

NatsServer::NatsServer(const std::string& settings) {
  start({find_server(program), "--config", write_settings(settings)}, "Server is ready");
}

std::string NatsServer::write_settings(const std::string& settings) {
  tls_ = settings.find("tls {") != std::string::npos;
  return folder().write("nats.conf", "listen: " + address() +
                                         "\nmax_payload: 2MB\njetstream { store_dir: \"" +
                                         folder().path() + "\" }\n" + settings);
}

void NatsServer::reload(const std::string& settings) {
  write_settings(settings);
  signal(SIGHUP, "Reloaded server configuration");
}

std::string NatsServer::api(const std::string& operation, const std::string& json) const {
  const auto reply = make(natsMsg_Destroy, natsConnection_RequestString, connect(url(), tls_).get(),
                          ("$JS.API." + operation).c_str(), json.c_str(), patience_ms);
  auto body = copy_of(reply.get()).body;
  if (body.find("\"error\"") != std::string::npos) throw std::runtime_error(body);
  return body;
}

void NatsServer::add_stream(const std::string& name, const std::string& more) const {
  api("STREAM.CREATE." + name,
      R"({"name":")" + name + R"(","subjects":[")" + name + R"(.>"])" + more + "}");
}

std::vector<NatsMessage> NatsServer::messages(const std::string& stream) const {
  const auto client = connect(url(), tls_);
  const auto context = jetstream(client.get());
  const auto count =
      make(jsStreamInfo_Destroy, js_GetStreamInfo, context.get(), stream.c_str(), nullptr, nullptr)
          ->State.Msgs;
  jsSubOptions options;
  jsSubOptions_Init(&options);
  options.Config.AckPolicy = js_AckNone;
  options.Config.MemoryStorage = true;
  const auto subscription = make(natsSubscription_Destroy, js_SubscribeSync, context.get(),
                                 (stream + ".>").c_str(), nullptr, &options, nullptr);
  std::vector<NatsMessage> all;
  while (all.size() < count) {
    const auto next =
        make(natsMsg_Destroy, natsSubscription_NextMsg, subscription.get(), patience_ms);
    all.push_back(copy_of(next.get()));
  }
  return all;
}

std::shared_ptr<void> NatsServer::respond(const std::string& subject,
                                          std::vector<std::string> replies) const {
  const auto client = connect(url(), tls_);
  const auto subscription =
      make(natsSubscription_Destroy, natsConnection_SubscribeSync, client.get(), subject.c_str());
  must(natsConnection_FlushTimeout(client.get(), patience_ms));
  return std::make_shared<std::jthread>(
      [client, subscription, texts = std::move(replies)](const std::stop_token& stop) {
        const std::stop_callback end(stop, [&] { natsConnection_Close(client.get()); });
        natsMsg* request = nullptr;
        while (natsSubscription_NextMsg(&request, subscription.get(), patience_ms) == NATS_OK) {
          for (const auto& text : texts)
            natsConnection_PublishString(client.get(), natsMsg_GetReply(request), text.c_str());
          natsMsg_Destroy(request);
        }
      });
}

}  // namespace postrider::testing
