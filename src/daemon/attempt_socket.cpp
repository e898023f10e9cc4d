// A request is the token, one line of JSON, and the bytes of the checkpoint. An answer is JSON.
#include "daemon/attempt_socket.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <random>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace postrider::cli {
namespace {

using AttemptMessage = nlohmann::ordered_json;

constexpr std::size_t max_attempt_message_bytes = AttemptUpdate::most_checkpoint_bytes + 8192;
// The worker's own call of the database ends earlier, unless its timeout has been raised.
constexpr milliseconds attempt_answer_timeout{60'000};
// How long a command waits before it checks that the worker is alive, and then for the echo.
constexpr timeval attempt_socket_timeout{1, 0};
constexpr std::string_view echo_socket_suffix = "-echo";

struct AbstractAddress {
  sockaddr_un address{};
  socklen_t size = sizeof address;

  AbstractAddress() = default;
  /// An empty name lets `bind` choose one.
  explicit AbstractAddress(std::string_view name) {
    address.sun_family = AF_UNIX;
    const auto copied = name.copy(&address.sun_path[1], sizeof address.sun_path - 1);
    size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + (copied > 0 ? copied + 1 : 0));
  }
  sockaddr* get() { return reinterpret_cast<sockaddr*>(&address); }
};

std::string random_hex_128() {
  std::random_device device;
  return fmt::format("{:08x}{:08x}{:08x}{:08x}", device(), device(), device(), device());
}

Descriptor bound_datagram_socket(std::string_view name) {
  Descriptor opened(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  AbstractAddress own(name);
  if (opened && ::bind(opened.get(), own.get(), own.size) != 0) opened.reset();
  return opened;
}

Descriptor connected_datagram_socket(std::string_view name) {
  auto own = bound_datagram_socket("");
  AbstractAddress peer(name);
  if (!own || ::connect(own.get(), peer.get(), peer.size) != 0) return {};
  for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
    ::setsockopt(own.get(), SOL_SOCKET, option, &attempt_socket_timeout, sizeof(timeval));
  return own;
}

bool worker_echoes(std::string_view name) {
  const auto own = connected_datagram_socket(std::string(name).append(echo_socket_suffix));
  char byte = 0;
  return own && ::send(own.get(), &byte, 1, MSG_NOSIGNAL) == 1 &&
         (::recv(own.get(), &byte, 1, 0) == 1 || errno == EINTR);
}

std::string attempt_line(const AttemptMessage& message) {
  return message.dump(-1, ' ', false, AttemptMessage::error_handler_t::replace) + "\n";
}

std::string encode_attempt_update(const AttemptUpdate& update, std::string_view store) {
  AttemptMessage message{{"delivery", update.delivery_id.value().to_string()},
                         {"dispatch", update.dispatch_id.value().to_string()},
                         {"checkpoint", update.checkpoint.has_value()}};
  if (!store.empty()) message["store"] = store;
  if (update.extend) message["extend_ms"] = update.extend->count();
  if (update.percent) message["percent"] = *update.percent;
  if (update.note) message["note"] = *update.note;
  return attempt_line(message) + update.checkpoint.value_or("");
}

struct AttemptRequest {
  AttemptUpdate update;
  std::string store;
};

std::optional<AttemptRequest> decode_attempt_update(std::string_view request) try {
  const auto line = request.substr(0, request.find('\n'));
  const auto message = AttemptMessage::parse(line);
  const auto delivery = Uuid::parse(message.at("delivery").get<std::string>());
  const auto dispatch = Uuid::parse(message.at("dispatch").get<std::string>());
  if (!delivery || !dispatch || line.size() == request.size()) return std::nullopt;
  AttemptUpdate update;
  update.delivery_id = DeliveryId(*delivery);
  update.dispatch_id = DispatchId(*dispatch);
  if (message.contains("extend_ms")) {
    update.extend = milliseconds(message.at("extend_ms").get<std::int64_t>());
  }
  if (message.contains("percent")) update.percent = message.at("percent").get<int>();
  if (message.contains("note")) update.note = message.at("note").get<std::string>();
  if (message.at("checkpoint").get<bool>()) update.checkpoint = request.substr(line.size() + 1);
  return AttemptRequest{std::move(update), message.value("store", "")};
} catch (const AttemptMessage::exception&) {
  return std::nullopt;
}

std::string encode_attempt_state(const Result<AttemptState>& state) {
  if (!state) {
    return attempt_line({{"error", state.error().message},
                         {"code", static_cast<int>(state.error().code)},
                         {"disposition", static_cast<int>(state.error().disposition)}});
  }
  return attempt_line({{"current", state->current},
                       {"cancel_requested", state->cancel_requested},
                       {"until_timeout_ms", state->until_timeout.count()}});
}

Error no_answer_from_worker() {
  return {ErrorCode::unavailable, Disposition::retry,
          "the worker did not respond. Check its log and try again.", "cli", ""};
}

Result<AttemptState> decode_attempt_state(std::string_view answer) try {
  const auto message = AttemptMessage::parse(answer);
  if (message.contains("error")) {
    return Error{static_cast<ErrorCode>(message.at("code").get<int>()),
                 static_cast<Disposition>(message.at("disposition").get<int>()),
                 message.at("error").get<std::string>(), "worker", ""};
  }
  return AttemptState{message.at("current").get<bool>(), message.at("cancel_requested").get<bool>(),
                      milliseconds(message.at("until_timeout_ms").get<std::int64_t>())};
} catch (const AttemptMessage::exception&) {
  return no_answer_from_worker();
}

}  // namespace

AttemptServer::AttemptServer()
    : name_("postrider-attempts-" + random_hex_128()),
      token_(random_hex_128()),
      socket_(bound_datagram_socket(name_)),
      echo_socket_(bound_datagram_socket(name_ + std::string(echo_socket_suffix))) {}

std::string AttemptServer::address() const {
  return socket_ ? name_ + ":" + token_ : std::string();
}

void AttemptServer::start(AttemptDesk& desk) {
  if (!socket_) return;
  thread_ = std::thread([this, &desk] { serve(socket_, [&] { answer_one(desk); }); });
  echo_thread_ = std::thread([this] { serve(echo_socket_, [this] { echo_one(); }); });
}

void AttemptServer::serve(const Descriptor& socket, const std::function<void()>& answer) const {
  while (!stopping_) {
    std::array<pollfd, 2> watched{{{socket.get(), POLLIN, 0}, {bell_.descriptor(), POLLIN, 0}}};
    if (::poll(watched.data(), watched.size(), -1) > 0 && !stopping_) answer();
  }
}

void AttemptServer::echo_one() const {
  char byte = 0;
  AbstractAddress sender;
  if (::recvfrom(echo_socket_.get(), &byte, 1, MSG_DONTWAIT, sender.get(), &sender.size) == 1)
    ::sendto(echo_socket_.get(), &byte, 1, MSG_DONTWAIT | MSG_NOSIGNAL, sender.get(), sender.size);
}

void AttemptServer::stop() {
  stopping_ = true;
  bell_.ring();
  if (thread_.joinable()) thread_.join();
  if (echo_thread_.joinable()) echo_thread_.join();
  updates_.close();
}

void AttemptServer::answer_one(AttemptDesk& desk) {
  std::string request(max_attempt_message_bytes, '\0');
  AbstractAddress sender;
  const auto size = ::recvfrom(socket_.get(), request.data(), request.size(), MSG_DONTWAIT,
                               sender.get(), &sender.size);
  if (size < 0) return;
  request.resize(static_cast<std::size_t>(size));
  if (!request.starts_with(token_)) return;
  auto asked = decode_attempt_update(std::string_view(request).substr(token_.size()));
  if (!asked) return;
  updates_.post(asked->store, [this, &desk, sender, update = std::move(asked->update)]() mutable {
    const auto answer = encode_attempt_state(desk.touch(std::move(update)));
    ::sendto(socket_.get(), answer.data(), answer.size(), MSG_DONTWAIT | MSG_NOSIGNAL, sender.get(),
             sender.size);
  });
}

std::optional<Result<AttemptState>> ask_worker(std::string_view address,
                                               const AttemptUpdate& update,
                                               std::string_view store) {
  const auto colon = address.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto name = address.substr(0, colon);
  const auto own = connected_datagram_socket(name);
  if (!own) return std::nullopt;
  auto message = std::string(address.substr(colon + 1)) + encode_attempt_update(update, store);
  if (message.size() > max_attempt_message_bytes) {
    return Result<AttemptState>(Error{
        ErrorCode::limit_exceeded, Disposition::reject,
        fmt::format(
            "a checkpoint is limited to {} bytes and a note to {} bytes. Use a shorter value.",
            AttemptUpdate::most_checkpoint_bytes, AttemptUpdate::most_note_bytes),
        "cli", ""});
  }
  const auto deadline = Deadline::after(attempt_answer_timeout);
  const auto is_only_slow = [&] {
    return (errno == EAGAIN || errno == EINTR) && worker_echoes(name);
  };
  while (::send(own.get(), message.data(), message.size(), MSG_NOSIGNAL) < 0)
    if (!is_only_slow() || deadline.passed()) return std::nullopt;
  message.resize(max_attempt_message_bytes);
  ssize_t size = -1;
  while ((size = ::recv(own.get(), message.data(), message.size(), 0)) < 0) {
    if (!is_only_slow()) return std::nullopt;
    if (deadline.passed()) return Result<AttemptState>(no_answer_from_worker());
  }
  return decode_attempt_state({message.data(), static_cast<std::size_t>(size)});
}

}  // namespace postrider::cli
