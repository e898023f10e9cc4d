#include "registry/rotation.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <span>
#include <utility>

#include "base/system.hpp"

namespace postrider::registry {
namespace {

constexpr milliseconds file_check_interval{1000};
constexpr milliseconds rotation_grace{5000};
constexpr milliseconds rotation_close_timeout{1000};

/// Changes when one of the files is written or replaced, also behind a symbolic link.
std::string stamp_of(const std::vector<std::string>& files) {
  std::string stamp;
  for (const auto& path : files) {
    struct stat status {};
    if (::stat(path.c_str(), &status) != 0) status = {};
    const auto modified = os::modified_at(status);
    stamp += fmt::format("{} {} {}.{};", status.st_ino, status.st_size, modified.tv_sec,
                         modified.tv_nsec);
  }
  return stamp;
}

/// The object that is in use. One thread uses and replaces it, and others only `share` it.
template <class Made>
class Rotated {
 public:
  Rotated(std::unique_ptr<Made> first, std::vector<std::string> files, Remake<Made> remake)
      : files_(std::move(files)), remake_(std::move(remake)), current_(std::move(first)) {}

  [[nodiscard]] std::shared_ptr<Made> share() const {
    const std::lock_guard lock(mutex_);
    return current_;
  }

  /// Returns null unless the files have changed. At the first call they count as changed, because
  /// the first object may have been made from what was read long before.
  [[nodiscard]] std::unique_ptr<Made> successor() {
    auto stamp = stamp_of(files_);
    if (stamp == stamp_) return nullptr;
    auto made = remake_();
    if (!made) return nullptr;
    stamp_ = std::move(stamp);
    return std::move(made).value();
  }

  void replace(std::unique_ptr<Made> next) {
    std::shared_ptr<Made> replaced = std::move(next);
    {
      const std::lock_guard lock(mutex_);
      current_.swap(replaced);
    }
    share()->wake();  // The earlier one may have been woken in its place.
  }

 private:
  std::vector<std::string> files_;
  Remake<Made> remake_;
  std::string stamp_;
  mutable std::mutex mutex_;
  std::shared_ptr<Made> current_;  // guarded by `mutex_`
};

class RotatingPublisher final : public Publisher {
 public:
  RotatingPublisher(std::unique_ptr<Publisher> first, std::vector<std::string> files,
                    Remake<Publisher> remake, const Clock& clock)
      : publisher_(std::move(first), std::move(files), std::move(remake)), clock_(&clock) {}

  [[nodiscard]] PublisherTraits traits() const override { return publisher_.share()->traits(); }

  Result<void> submit(std::span<const Message> messages, Deadline deadline) override {
    look_for_successor();
    if (next_ && in_flight_ == 0 && waiting_.empty()) rotate();
    if (!next_) return send(messages, deadline);
    waiting_.insert(waiting_.end(), messages.begin(), messages.end());
    submit_timeout_ = deadline.remaining();
    return {};
  }

  std::vector<MessageOutcome> poll(Deadline deadline) override {
    look_for_successor();
    std::vector<MessageOutcome> outcomes;
    if (next_ && (in_flight_ == 0 || clock_->steady() >= rotate_by_)) {
      outcomes = rotate();
      const auto messages = std::exchange(waiting_, {});
      const auto sent =
          messages.empty() ? Result<void>() : send(messages, Deadline::after(submit_timeout_));
      if (!sent) fail(messages, sent.error(), outcomes);
      if (!outcomes.empty()) return outcomes;
    }
    outcomes = publisher_.share()->poll(deadline);
    in_flight_ -= outcomes.size();
    return outcomes;
  }

  void wake() noexcept override { publisher_.share()->wake(); }

  std::vector<MessageOutcome> close(Deadline deadline) override {
    auto outcomes = publisher_.share()->close(deadline);
    in_flight_ = 0;
    fail(std::exchange(waiting_, {}),
         {ErrorCode::unavailable, Disposition::retry, "the connection was closed.", "registry", ""},
         outcomes);
    return outcomes;
  }

  Result<std::string> check_destination(const Event* event, Deadline deadline) override {
    return publisher_.share()->check_destination(event, deadline);
  }

 private:
  static void fail(const std::vector<Message>& messages, const Error& error,
                   std::vector<MessageOutcome>& outcomes) {
    for (const auto& message : messages)
      outcomes.push_back({message.attempt, outcome_of(error)});
  }

  void look_for_successor() {
    const auto now = clock_->steady();
    if (next_ || now < next_check_) return;
    next_check_ = now + file_check_interval;
    next_ = publisher_.successor();
    rotate_by_ = now + rotation_grace;
  }

  /// Returns the outcomes of what was still in flight.
  std::vector<MessageOutcome> rotate() {
    auto outcomes = publisher_.share()->close(Deadline::after(rotation_close_timeout));
    in_flight_ = 0;
    publisher_.replace(std::move(next_));
    return outcomes;
  }

  Result<void> send(std::span<const Message> messages, Deadline deadline) {
    auto sent = publisher_.share()->submit(messages, deadline);
    if (sent) in_flight_ += messages.size();
    return sent;
  }

  Rotated<Publisher> publisher_;
  const Clock* clock_;
  std::unique_ptr<Publisher> next_;
  Instant next_check_{};
  Instant rotate_by_{};
  std::size_t in_flight_ = 0;
  std::vector<Message> waiting_;  // for `next_`; the caller's window bounds them
  milliseconds submit_timeout_{0};
};

/// What consumers and task sources have in common.
template <class Interface>
class RotatingReader : public Interface {
 public:
  RotatingReader(std::unique_ptr<Interface> first, std::vector<std::string> files,
                 Remake<Interface> remake)
      : reader_(std::move(first), std::move(files), std::move(remake)) {}

  Result<void> open(std::size_t prefetch, Deadline deadline) final {
    if (auto next = reader_.successor()) {
      reader()->close(deadline);
      reader_.replace(std::move(next));
      tag_offset_ += tags_per_reader;
      if (cut_) reader()->cut();
      prepare();
    }
    return reader()->open(prefetch, deadline);
  }
  void close(Deadline deadline) noexcept final { reader()->close(deadline); }
  void wake() noexcept final { reader()->wake(); }
  void cut() noexcept final {
    cut_ = true;
    reader()->cut();
  }

 protected:
  [[nodiscard]] std::shared_ptr<Interface> reader() const { return reader_.share(); }

  // Each reader counts its connections from 1, so an old tag would name a new message.
  template <class Tag>
  void add_offset(Tag& tag) const {
    tag.connection += tag_offset_;
  }
  /// Returns the tags that the present reader has given out, as it knows them.
  template <class Tag>
  [[nodiscard]] std::vector<Tag> own_tags(std::span<const Tag> tags) const {
    std::vector<Tag> own;
    for (const auto& tag : tags) {
      if (tag.connection >= tag_offset_) own.push_back({tag.connection - tag_offset_, tag.number});
    }
    return own;
  }

 private:
  static constexpr std::uint64_t tags_per_reader = std::uint64_t{1} << 32U;

  /// Is called on each new reader before it is opened.
  virtual void prepare() {}

  Rotated<Interface> reader_;
  std::uint64_t tag_offset_ = 0;
  std::atomic<bool> cut_ = false;
};

class RotatingConsumer final : public RotatingReader<Consumer> {
 public:
  using RotatingReader::RotatingReader;

  [[nodiscard]] ConsumerTraits traits() const override { return reader()->traits(); }
  Result<ConsumerBatch> poll(Room room, Deadline deadline) override {
    auto batch = reader()->poll(room, deadline);
    if (!batch) return batch;
    for (auto& tag : batch->revoked)
      add_offset(tag);
    for (auto& message : batch->messages)
      add_offset(message.tag);
    return batch;
  }
  Result<void> acknowledge(std::span<const MessageTag> tags, Deadline deadline) override {
    return reader()->acknowledge(own_tags(tags), deadline);
  }
  Result<void> report_progress(Deadline deadline) override {
    return reader()->report_progress(deadline);
  }
  void enable_handover() override {
    hands_over_ = true;
    reader()->enable_handover();
  }
  void finish_handover() override { reader()->finish_handover(); }
  Result<std::optional<std::int64_t>> lag(Deadline deadline) override {
    return reader()->lag(deadline);
  }

 private:
  void prepare() override {
    if (hands_over_) reader()->enable_handover();
  }

  bool hands_over_ = false;
};

class RotatingTaskSource final : public RotatingReader<TaskSource> {
 public:
  using RotatingReader::RotatingReader;

  [[nodiscard]] TaskSourceTraits traits() const override { return reader()->traits(); }
  Result<TicketBatch> poll(Deadline deadline) override {
    auto batch = reader()->poll(deadline);
    if (!batch) return batch;
    for (auto& ticket : batch->tickets)
      add_offset(ticket.tag);
    return batch;
  }
  Result<void> acknowledge(std::span<const TicketTag> tags) override {
    return reader()->acknowledge(own_tags(tags));
  }
  Result<void> cancel(Deadline deadline) override { return reader()->cancel(deadline); }
};

}  // namespace

std::unique_ptr<Publisher> with_rotation(std::unique_ptr<Publisher> first,
                                         std::vector<std::string> files, Remake<Publisher> remake,
                                         const Clock& clock) {
  if (files.empty()) return first;
  return std::make_unique<RotatingPublisher>(std::move(first), std::move(files), std::move(remake),
                                             clock);
}

std::unique_ptr<Consumer> with_rotation(std::unique_ptr<Consumer> first,
                                        std::vector<std::string> files, Remake<Consumer> remake) {
  if (files.empty()) return first;
  return std::make_unique<RotatingConsumer>(std::move(first), std::move(files), std::move(remake));
}

std::unique_ptr<TaskSource> with_rotation(std::unique_ptr<TaskSource> first,
                                          std::vector<std::string> files,
                                          Remake<TaskSource> remake) {
  if (files.empty()) return first;
  return std::make_unique<RotatingTaskSource>(std::move(first), std::move(files),
                                              std::move(remake));
}

}  // namespace postrider::registry
