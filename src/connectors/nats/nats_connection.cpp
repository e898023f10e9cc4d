#include "connectors/nats/nats_connection.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <iterator>
#include <tuple>
#include <utility>

#include "base/mutex.hpp"
#include "connectors/nats/nats_errors.hpp"

namespace postrider::nats {
namespace {

// A denied subject only sets the connection's last error, which is therefore polled.
constexpr milliseconds error_check_interval{100};
// Of packets that wait to be destroyed together.
constexpr std::size_t most_spent = 256;
constexpr std::size_t most_spent_bytes = 256U << 10U;

}  // namespace

/// Filled by threads of libnats, which may outlive the connection; so each of them shares the inbox
/// until its last callback. It holds only replies, so the caller's window bounds it.
class Connection::Inbox {
 public:
  static void on_packet(natsConnection* /*client*/, natsSubscription* /*subscription*/,
                        natsMsg* message, void* closure) {
    auto& inbox = *static_cast<Inbox*>(closure);
    const MutexLock lock(inbox.mutex_);
    if (inbox.packets_.empty()) inbox.bell_.ring();
    inbox.packets_.emplace_back(message);
  }

  static void on_end(void* closure) {
    const std::unique_ptr<std::shared_ptr<Inbox>> owner(
        static_cast<std::shared_ptr<Inbox>*>(closure));
    auto& inbox = **owner;
    const MutexLock lock(inbox.mutex_);
    inbox.ended_ = true;
    inbox.bell_.ring();
  }

  void wait(const Bell* other, milliseconds patience) const {
    std::array bells{pollfd{bell_.descriptor(), POLLIN, 0},
                     pollfd{other != nullptr ? other->descriptor() : -1, POLLIN, 0}};
    (void)::poll(bells.data(), bells.size(), static_cast<int>(patience.count()));
  }

  /// False when nothing more will come.
  bool take(std::vector<Packet>& packets) {
    bell_.silence();
    const MutexLock lock(mutex_);
    std::ranges::move(packets_, std::back_inserter(packets));
    packets_.clear();
    return !ended_;
  }

 private:
  Bell bell_;
  Mutex mutex_;
  std::vector<Packet> packets_ POSTRIDER_GUARDED_BY(mutex_);
  bool ended_ POSTRIDER_GUARDED_BY(mutex_) = false;
};

Connection::Connection(Client client)
    : inbox_(std::make_shared<Inbox>()), client_(std::move(client)) {}

Result<Connection> Connection::open(const NatsConnectionOptions& options) {
  auto client = log_in(options);
  if (!client) return client.error();
  Connection connection(std::move(client).value());
  if (const auto status = connection.open_inbox(); status != NATS_OK) return error_of(status);
  // A denied inbox must be known before anything is published.
  const auto flushed = connection.flush(Deadline::after(options.connect_timeout));
  if (!flushed) return flushed.error();
  return connection;
}

natsStatus Connection::open_inbox() {
  natsInbox* name = nullptr;
  if (const auto status = natsInbox_Create(&name); status != NATS_OK) return status;
  prefix_ = std::string(name) + '.';
  natsInbox_Destroy(name);
  return subscribe(prefix_ + '*');
}

natsStatus Connection::subscribe(const std::string& subject) {
  natsSubscription* subscription = nullptr;
  auto status = natsConnection_Subscribe(&subscription, client_.get(), subject.c_str(),
                                         Inbox::on_packet, inbox_.get());
  subscriptions_.emplace_back(subscription, natsSubscription_Destroy);
  // Over its own limits libnats would drop replies.
  if (status == NATS_OK) status = natsSubscription_SetPendingLimits(subscription, -1, -1);
  if (status != NATS_OK) return status;
  auto owner = std::make_unique<std::shared_ptr<Inbox>>(inbox_);
  status = natsSubscription_SetOnCompleteCB(subscription, Inbox::on_end, owner.get());
  if (status == NATS_OK) std::ignore = owner.release();
  return status;
}

Result<void> Connection::listen(const std::string& subject) {
  if (const auto status = subscribe(subject); status != NATS_OK) return error_of(status);
  return {};
}

natsStatus Connection::last_error() const {
  const char* text = nullptr;
  return natsConnection_GetLastError(client_.get(), &text);
}

std::string Connection::reply_subject(std::uint64_t number) const {
  return prefix_ + std::to_string(number);
}

std::optional<std::uint64_t> Connection::request_of(const Packet& packet) const {
  const auto subject = packet.subject();
  if (!subject.starts_with(prefix_)) return std::nullopt;
  std::uint64_t number = 0;
  const auto read =
      std::from_chars(subject.data() + prefix_.size(), subject.data() + subject.size(), number);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

Result<void> Connection::publish(Packet packet) {
  if (failure_ != NATS_OK) return error_of(failure_);
  const auto status = natsConnection_PublishMsg(client_.get(), packet.native());
  discard(std::move(packet));
  if (status == NATS_MAX_PAYLOAD || status == NATS_NO_SERVER_SUPPORT) return error_of(status);
  failure_ = status;
  return {};
}

// libnats frees messages on a thread of its own. One by one, each would wake it, which costs a
// third as much as all else that the publisher does.
void Connection::discard(Packet packet) {
  spent_bytes_ += packet.body().size();
  spent_.push_back(std::move(packet));
  if (spent_.size() < most_spent && spent_bytes_ < most_spent_bytes) return;
  spent_.clear();
  spent_bytes_ = 0;
}

Result<void> Connection::flush(Deadline deadline) {
  const auto patience = std::max(deadline.remaining(), milliseconds(1));
  if (failure_ == NATS_OK) failure_ = natsConnection_FlushTimeout(client_.get(), patience.count());
  if (failure_ == NATS_OK) failure_ = last_error();
  if (failure_ != NATS_OK) return error_of(failure_);
  return {};
}

Result<void> Connection::receive(std::vector<Packet>& packets, const Bell* bell,
                                 milliseconds patience) {
  if (failure_ == NATS_OK && patience.count() > 0) {
    inbox_->wait(bell, std::min(patience, error_check_interval));
  }
  const bool open = inbox_->take(packets);
  if (failure_ == NATS_OK) failure_ = last_error();
  if (failure_ == NATS_OK && !open) failure_ = NATS_CONNECTION_CLOSED;
  if (failure_ != NATS_OK) return error_of(failure_);
  return {};
}

}  // namespace postrider::nats
