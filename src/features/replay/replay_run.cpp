#include "features/replay/replay_run.hpp"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "features/replay/batch_sender.hpp"
#include "features/replay/event_reader.hpp"
#include "features/replay/replay_table.hpp"

namespace postrider::replay {
namespace {

// A batch has the events of 100 ms, and progress is stored after each batch.
constexpr std::int64_t batches_per_second = 10;
constexpr std::int64_t max_batch_events = 1000;
constexpr milliseconds max_renewal_interval{1000};
constexpr milliseconds probe_interval{1000};
constexpr milliseconds poll_interval{20};
constexpr milliseconds max_connect_timeout{5000};
constexpr milliseconds drain_timeout{1000};

Instant steady_now() {
  return system_clock().steady();
}

class ReplayRun {
 public:
  ReplayRun(Replay replay, const Route& route, const RunConnections& connections,
            const RunOptions& options, std::stop_token stop)
      : replay_(std::move(replay)),
        route_(route),
        connections_(connections),
        options_(options),
        stop_(std::move(stop)),
        reader_(*connections.tables, route, replay_.selection, options.archive,
                EventReader::Purpose::send),
        sender_(route, connections.publisher->traits(), replay_) {}

  Result<Replay> run() {
    while (may_continue() && !sender_.has_failed() && !is_complete())
      send_next_batch();
    const auto deadline = Deadline::after(drain_timeout);
    while (sender_.in_flight() > 0 && !deadline.passed())
      record(connections_.publisher->poll(deadline));
    connections_.publisher->close(Deadline::after(drain_timeout));

    if (is_complete()) replay_.state = state::completed;
    if (sender_.has_failed() && sender_.finished()) replay_.state = state::failed;
    save(milliseconds(0));
    if (error_) return *error_;
    return replay_;
  }

 private:
  [[nodiscard]] bool is_complete() const { return sender_.progress().done_seq >= replay_.last_seq; }
  [[nodiscard]] Deadline store_deadline() const { return Deadline::after(options_.store_timeout); }

  void send_next_batch() {
    const auto began = steady_now();
    const auto size =
        std::clamp<std::int64_t>(replay_.rate / batches_per_second, 1, max_batch_events);
    auto batch = reader_.next(sender_.progress().done_seq, replay_.last_seq,
                              static_cast<std::size_t>(size), store_deadline());
    if (!batch) {
      error_ = batch.error();
      return;
    }
    auto database_time = steady_now() - began;
    const auto count = std::ssize(batch->events);
    sender_.load(std::move(batch->events), batch->end);
    while (!sender_.finished() && may_continue())
      exchange_messages();
    if (!sender_.finished() || sender_.has_failed() || is_complete()) return;

    const auto sent_at = steady_now();
    if (count > 0) save(options_.lease_time);
    database_time += steady_now() - sent_at;
    // Live traffic goes first: the replay keeps to its rate, and leaves the database alone for as
    // long as it has used it.
    const Instant::duration at_rate = std::chrono::microseconds(count * 1'000'000 / replay_.rate);
    wait_until(std::max(began + at_rate, steady_now() + database_time));
    yield_to_backlog();
  }

  /// While the relays are behind with new events, the replay sends one batch per second.
  void yield_to_backlog() {
    if (steady_now() < next_probe_ || !may_continue()) return;
    const auto behind = probe_.relays_are_behind(*connections_.tables, store_deadline());
    next_probe_ = steady_now() + probe_interval;
    if (!behind) {
      error_ = behind.error();
    } else if (*behind) {
      wait_until(next_probe_);
    }
  }

  void exchange_messages() {
    auto& publisher = *connections_.publisher;
    const auto messages = sender_.take(steady_now());
    if (!messages.empty()) {
      const auto deadline = Deadline::after(std::min(route_.timeout, max_connect_timeout));
      if (const auto submitted = publisher.submit(messages, deadline); !submitted) {
        for (const auto& message : messages)
          sender_.record({message.attempt, outcome_of(submitted.error())}, steady_now());
      }
    }
    // Polling an idle publisher lets it answer the broker's heartbeats.
    const bool idle = sender_.in_flight() == 0;
    record(publisher.poll(Deadline::after(idle ? milliseconds(0) : poll_interval)));
    if (idle) std::this_thread::sleep_for(poll_interval);
  }

  void record(const std::vector<MessageOutcome>& outcomes) {
    const auto now = steady_now();
    for (const auto& outcome : outcomes)
      sender_.record(outcome, now);
  }

  void wait_until(Instant end) {
    while (steady_now() < end && may_continue())
      std::this_thread::sleep_until(std::min(end, steady_now() + poll_interval));
  }

  /// Renews the lease when that is due. Nothing is sent without a call of this function before it,
  /// so a relay that was frozen learns first that it has lost the lease.
  bool may_continue() {
    if (!error_ && allowed_ && steady_now() >= next_renewal_) save(options_.lease_time);
    return !error_ && allowed_ && !stop_.stop_requested();
  }

  void save(milliseconds lease_time) {
    next_renewal_ = steady_now() + std::min(options_.lease_time / 3, max_renewal_interval);
    replay_.progress = sender_.progress();
    if (error_) replay_.progress.detail = "The relay cannot continue: " + error_->message;
    const auto stored =
        save_progress(*connections_.database, replay_, lease_time, store_deadline());
    if (!stored) {
      error_ = stored.error();
      return;
    }
    // A replay that was cancelled and resumed with another policy needs a new run.
    const auto& row = *stored;
    allowed_ = row && row->may_send() && row->skip_failed == replay_.skip_failed;
  }

  Replay replay_;
  const Route& route_;
  const RunConnections& connections_;
  const RunOptions& options_;
  std::stop_token stop_;
  EventReader reader_;
  BatchSender sender_;
  BacklogProbe probe_;
  Instant next_renewal_;
  Instant next_probe_;
  bool allowed_ = true;
  std::optional<Error> error_;
};

}  // namespace

Result<Replay> send_replay(Replay replay, const Route& route, const RunConnections& connections,
                           const RunOptions& options, const std::stop_token& stop) {
  return ReplayRun(std::move(replay), route, connections, options, stop).run();
}

}  // namespace postrider::replay
