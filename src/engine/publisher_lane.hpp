#pragma once
/// \file
/// Drives one publisher, so that a slow destination delays nobody else. It keeps a thread while
/// messages are in flight.

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include <postrider/message.hpp>
#include <postrider/publisher.hpp>
#include <postrider/result.hpp>

#include "base/bounded_queue.hpp"
#include "service/executor.hpp"

namespace postrider::engine {

/// What a lane tells its coordinator.
struct LaneReport {
  std::size_t route = 0;
  std::vector<MessageOutcome> outcomes;
  std::optional<Error> failure;  ///< the publisher threw; the lane sends nothing any more
};

using LaneReports = BoundedQueue<LaneReport>;

/// Thread safety: `send` and `stop` by the coordinator only.
class PublisherLane {
 public:
  /// `reports` is borrowed and must outlive the lane. `window` is the most that the coordinator has
  /// in flight; `patience` bounds a submit that has to connect. `reported` follows each report.
  PublisherLane(std::size_t route, std::unique_ptr<Publisher> publisher, std::size_t window,
                milliseconds patience, LaneReports& reports, std::function<void()> reported = {});
  ~PublisherLane();
  PublisherLane(const PublisherLane&) = delete;
  PublisherLane& operator=(const PublisherLane&) = delete;

  void send(std::vector<Message> messages);
  /// Closes the publisher. Idempotent.
  void stop();

 private:
  [[nodiscard]] std::optional<milliseconds> run();
  void turn();
  void submit(const std::vector<Message>& messages);
  [[nodiscard]] std::vector<MessageOutcome> poll(Deadline deadline);
  void report(std::vector<MessageOutcome> outcomes);
  void fail(Error error);

  const std::size_t route_;
  const std::unique_ptr<Publisher> publisher_;
  const std::size_t publisher_window_;
  const milliseconds patience_;
  LaneReports& reports_;
  const std::function<void()> reported_;
  BoundedQueue<Message> inbox_;
  std::size_t in_flight_ = 0;  // Only the strand uses these two.
  std::optional<Error> failure_;
  std::atomic<bool> stopping_ = false;
  service::Strand strand_{[this] { return run(); }};
};

}  // namespace postrider::engine
