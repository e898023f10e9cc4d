#include "receive/webhook_consumer.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/mutex.hpp"

namespace postrider::receive {
namespace {

constexpr std::size_t max_webhook_bytes = 4U << 20U;
constexpr std::size_t request_threads = 16;
// Below the 15 to 30 seconds that Standard Webhooks recommends as the sender's timeout.
constexpr milliseconds store_timeout{10'000};

/// Credentials must reach neither the inbox nor the handler. The others describe the connection.
constexpr std::array<std::string_view, 11> request_headers{
    "authorization",    "proxy-authorization", "cookie", "webhook-signature", "host",
    "connection",       "content-length",      "accept", "accept-encoding",   "svix-signature",
    "transfer-encoding"};

/// Standard Webhooks puts the type into the body.
std::string type_in_body(const std::string& body) {
  const auto top_level = [](int depth, auto /*event*/, auto& /*value*/) { return depth <= 1; };
  const auto document = nlohmann::json::parse(body, top_level, false);
  const auto type = document.find("type");
  return type != document.end() && type->is_string() ? type->get<std::string>() : "";
}

/// Svix, on which Standard Webhooks is based, has its own names for the same three headers.
WebhookHeaders signature_of(const admin::Request& request) {
  const std::string prefix = request.headers.contains("webhook-id") ? "webhook-" : "svix-";
  const auto header = [&](const char* name) { return std::string(request.header(prefix + name)); };
  return {header("id"), header("timestamp"), header("signature")};
}

IncomingMessage message_of(admin::Request request) {
  IncomingMessage message;
  message.topic = request.path;
  message.properties["broker"] = "webhook";
  // Only an HTTP route of Postrider sets this header, and it percent-encodes values.
  const bool encoded = request.headers.contains("postrider-type");
  for (const auto& [name, value] : request.headers) {
    if (std::ranges::count(request_headers, name) > 0) continue;
    const bool decode = encoded && name != "baggage" && name != "tracestate";
    message.headers[name] = decode ? admin::percent_decoded(value).value_or(value) : value;
  }
  message.headers["postrider-id"] = signature_of(request).id;  // the id that is signed
  message.position = message.headers["postrider-id"];
  if (!encoded && !message.headers.contains("ce-type"))
    message.headers["postrider-type"] = type_in_body(request.body);
  message.body = std::move(request.body);
  return message;
}

class WebhookConsumer final : public Consumer {
 public:
  explicit WebhookConsumer(WebhookKeys keys) : keys_(std::move(keys)) {}
  ~WebhookConsumer() override { release_requests(); }
  WebhookConsumer(const WebhookConsumer&) = delete;
  WebhookConsumer& operator=(const WebhookConsumer&) = delete;

  Result<std::string> listen(const admin::ServerOptions& options) {
    auto server = admin::serve(options, [this](const admin::Request& each) { return reply(each); });
    if (!server) return server.error();
    server_ = std::move(server).value();
    return server_->url();
  }

  [[nodiscard]] ConsumerTraits traits() const override {
    return {.name = "webhook", .queue = "webhook", .store_first = true};
  }
  Result<void> open(std::size_t /*prefetch*/, Deadline /*deadline*/) override { return {}; }
  Result<void> report_progress(Deadline /*deadline*/) override { return {}; }
  void close(Deadline /*deadline*/) noexcept override { release_requests(); }
  void cut() noexcept override { wake(); }

  Result<ConsumerBatch> poll(Room room, Deadline deadline) override {
    const MutexLock lock(mutex_);
    while (!std::exchange(woken_, false) && !deadline.passed() && (queue_.empty() || !room.any()))
      arrived_.wait_for(mutex_, deadline.remaining());
    ConsumerBatch batch;
    for (; room.any() && !queue_.empty(); queue_.pop_front()) {
      room.take(queue_.front());
      batch.messages.push_back(std::move(queue_.front()));
    }
    return batch;
  }

  Result<void> acknowledge(std::span<const MessageTag> tags, Deadline /*deadline*/) override {
    const MutexLock lock(mutex_);
    for (const auto& tag : tags)
      unacknowledged_.erase(tag);
    acknowledged_.notify_all();
    return {};
  }

  void wake() noexcept override {
    const MutexLock lock(mutex_);
    woken_ = true;
    arrived_.notify_one();
  }

 private:
  admin::Reply reply(const admin::Request& request) {
    if (request.method != "POST") return admin::problem(405, "Send webhooks with POST.");
    const auto signature = signature_of(request);
    if (signature.id.empty())
      return admin::problem(400, "The request has no id. Set the header webhook-id, and sign it.");
    if (!keys_.verify(signature, request.body, system_clock().wall()))
      return admin::problem(401, "The signature is missing, wrong or more than 5 minutes old.");
    return admin::Deferred{admin::Pool::commands,
                           [this, request] { return await_acknowledgement(message_of(request)); }};
  }

  admin::Response await_acknowledgement(IncomingMessage message) {
    const auto deadline = Deadline::after(store_timeout);
    const MutexLock lock(mutex_);
    const auto tag = message.tag = {1, ++last_number_};
    unacknowledged_.insert(tag);
    queue_.push_back(std::move(message));
    arrived_.notify_one();
    while (unacknowledged_.contains(tag) && !closed_ && !deadline.passed())
      acknowledged_.wait_for(mutex_, deadline.remaining());
    if (unacknowledged_.erase(tag) == 0) return {200, "text/plain", ""};
    std::erase_if(queue_, [&](const IncomingMessage& each) { return each.tag == tag; });
    return admin::problem(503, "The message could not be stored in time. Send it again.");
  }

  void release_requests() noexcept {
    const MutexLock lock(mutex_);
    closed_ = true;
    acknowledged_.notify_all();
  }

  const WebhookKeys keys_;
  Mutex mutex_;
  Condition arrived_;
  Condition acknowledged_;
  std::deque<IncomingMessage> queue_ POSTRIDER_GUARDED_BY(mutex_);
  std::set<MessageTag> unacknowledged_ POSTRIDER_GUARDED_BY(mutex_);
  std::uint64_t last_number_ POSTRIDER_GUARDED_BY(mutex_) = 0;
  bool woken_ POSTRIDER_GUARDED_BY(mutex_) = false;
  bool closed_ POSTRIDER_GUARDED_BY(mutex_) = false;
  std::unique_ptr<admin::HttpServer> server_;  // last, because its threads use the rest
};

}  // namespace

Result<WebhookListener> listen_for_webhooks(admin::ServerOptions options, WebhookKeys keys) {
  options.max_body_bytes = max_webhook_bytes;
  options.command_threads = request_threads;
  auto consumer = std::make_unique<WebhookConsumer>(std::move(keys));
  auto url = consumer->listen(options);
  if (!url) return url.error();
  return WebhookListener{std::move(url).value(), std::move(consumer)};
}

}  // namespace postrider::receive
