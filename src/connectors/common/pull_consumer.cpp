#include "connectors/common/pull_consumer.hpp"

#include <algorithm>
#include <atomic>
#include <deque>
#include <map>
#include <utility>

#include "base/detached_call.hpp"

namespace postrider::pull {
namespace {

constexpr milliseconds longest_wait{100};  // between two looks at `cut_`

/// Chooses how many messages to fetch. Brokers count messages, not bytes, so the size of recent
/// messages has to predict how many will fit into the caller's room.
class FetchSize {
 public:
  /// A large message counts at once and is forgotten gradually.
  void observe(std::size_t bytes) noexcept {
    expected_ = std::max(bytes, expected_ - expected_ / 8);
  }

  [[nodiscard]] std::size_t for_room(std::size_t bytes) const noexcept {
    return std::clamp<std::size_t>(bytes / std::max<std::size_t>(expected_, 1), 1, max_messages);
  }

 private:
  static constexpr std::size_t max_messages = 64;

  std::size_t expected_ = EventLimits().payload_bytes;
};

class PullConsumer final : public Consumer {
 public:
  PullConsumer(ConsumerTraits traits, SubscriptionFactory subscribe)
      : traits_(std::move(traits)), subscribe_(std::move(subscribe)) {}

  ConsumerTraits traits() const override { return traits_; }
  Result<void> open(std::size_t prefetch, Deadline deadline) override;
  Result<ConsumerBatch> poll(Room room, Deadline deadline) override;
  Result<void> acknowledge(std::span<const MessageTag> tags, Deadline deadline) override;
  Result<void> report_progress(Deadline deadline) override;
  Result<std::optional<std::int64_t>> lag(Deadline deadline) override {
    if (!is_open()) return fail(not_connected());
    auto waiting = subscription_->lag(deadline);
    if (!waiting) return fail(waiting.error());
    return waiting;
  }
  [[nodiscard]] bool stands_by() const override { return is_open() && subscription_->stands_by(); }
  void close(Deadline deadline) noexcept override {
    if (is_open()) subscription_->leave(deadline);
    forget();
  }
  void wake() noexcept override {
    woken_ = true;
    bell_.ring();
  }
  void cut() noexcept override {
    cut_ = true;
    bell_.ring();
  }

 private:
  struct Held {
    std::string position;
    Handle handle;
  };

  bool is_open() const { return subscription_ != nullptr && !cut_; }
  Error not_connected() const {
    return {ErrorCode::unavailable, Disposition::retry,
            "The consumer is not connected; check the broker and open it again.",
            std::string(traits_.name), ""};
  }
  Error fail(Error error) {
    forget();
    return error;
  }
  void forget();
  Result<void> fetch(Room room, milliseconds patience);
  void revoke(std::uint64_t number);

  const ConsumerTraits traits_;
  const SubscriptionFactory subscribe_;
  DetachedCall<Result<std::unique_ptr<Subscription>>> subscribing_;
  std::size_t turn_ = 0;
  std::unique_ptr<Subscription> subscription_;
  std::size_t prefetch_ = 0;
  FetchSize fetch_size_;
  MessageTag last_tag_;

  std::map<std::uint64_t, Held> held_;  // unacknowledged, by the number of their tags
  std::set<std::string> positions_;     // of the same
  std::deque<IncomingMessage> buffer_;  // those of them that the caller has not seen
  ConsumerBatch batch_;

  Bell bell_;
  std::atomic<bool> woken_ = false;
  std::atomic<bool> cut_ = false;
};

Result<void> PullConsumer::open(std::size_t prefetch, Deadline deadline) {
  close(deadline);
  while (!cut_ && !deadline.passed()) {
    auto subscribed =
        subscribing_.await(std::bind_front(subscribe_, turn_),
                           Deadline::after(std::min(deadline.remaining(), longest_wait)));
    if (!subscribed) continue;
    ++turn_;
    if (!subscribed->ok()) return subscribed->error();
    subscription_ = std::move(*subscribed).value();
    prefetch_ = prefetch;
    ++last_tag_.connection;
    return {};
  }
  return not_connected();
}

Result<ConsumerBatch> PullConsumer::poll(Room room, Deadline deadline) {
  do {
    if (!is_open()) return fail(not_connected());
    const bool ready = woken_ || !batch_.empty() || (room.any() && !buffer_.empty());
    const auto patience = ready ? milliseconds(0) : std::min(deadline.remaining(), longest_wait);
    if (auto fetched = fetch(room, patience); !fetched) return fail(fetched.error());
    for (; room.any() && !buffer_.empty(); buffer_.pop_front()) {
      room.take(buffer_.front());
      batch_.messages.push_back(std::move(buffer_.front()));
    }
  } while (!woken_.exchange(false) && batch_.empty() && !deadline.passed());
  return std::exchange(batch_, {});
}

Result<void> PullConsumer::fetch(Room room, milliseconds patience) {
  Demand demand{.holding = !held_.empty()};
  if (room.any() && buffer_.empty() && held_.size() < prefetch_) {
    demand.messages =
        std::min({room.messages, prefetch_ - held_.size(), fetch_size_.for_room(room.bytes)});
  }
  auto fetched = subscription_->fetch(demand, bell_, patience);
  bell_.silence();
  if (!fetched) {
    // Large messages may have exceeded a timeout together, so the next fetch asks for one.
    fetch_size_.observe(room.bytes);
    return fetched.error();
  }
  batch_.vanished += fetched->vanished;
  for (auto& [position, handle, message] : fetched->entries) {
    // A report of progress came late, and the broker repeats what we still hold.
    if (!positions_.insert(position).second) continue;
    held_.emplace(++last_tag_.number, Held{std::move(position), std::move(handle)});
    fetch_size_.observe(message.bytes());
    message.tag = last_tag_;
    buffer_.push_back(std::move(message));
  }
  return {};
}

Result<void> PullConsumer::acknowledge(std::span<const MessageTag> tags, Deadline deadline) {
  if (!is_open()) return fail(not_connected());
  std::vector<Handle> handles;
  for (const auto tag : tags) {
    if (tag.connection != last_tag_.connection) continue;
    if (auto held = held_.extract(tag.number)) {
      positions_.erase(held.mapped().position);
      handles.push_back(std::move(held.mapped().handle));
    }
  }
  if (handles.empty()) return {};
  if (auto done = subscription_->acknowledge(handles, deadline); !done) return fail(done.error());
  return {};
}

Result<void> PullConsumer::report_progress(Deadline deadline) {
  if (!is_open()) return fail(not_connected());
  if (held_.empty()) return {};
  std::vector<Handle> handles;
  for (const auto& [number, held] : held_)
    handles.push_back(held.handle);
  const auto lost = subscription_->keep(handles, deadline);
  if (!lost) return fail(lost.error());
  for (auto it = held_.begin(); it != held_.end();) {
    const auto& [number, held] = *it++;
    if (lost->contains(held.handle)) revoke(number);
  }
  return {};
}

void PullConsumer::revoke(std::uint64_t number) {
  positions_.erase(held_.at(number).position);
  held_.erase(number);
  const auto unseen =
      std::erase_if(buffer_, [&](const auto& message) { return message.tag.number == number; });
  if (unseen == 0) batch_.revoked.push_back({last_tag_.connection, number});
}

void PullConsumer::forget() {
  subscription_.reset();
  held_.clear();
  positions_.clear();
  buffer_.clear();
  batch_ = {};
}

}  // namespace

std::unique_ptr<Consumer> make_consumer(ConsumerTraits traits, SubscriptionFactory subscribe) {
  return std::make_unique<PullConsumer>(std::move(traits), std::move(subscribe));
}

}  // namespace postrider::pull
