#include "runtime/replay/replay_run.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/urgent_scope.hpp"
#include "core/failure/batch_isolator.hpp"
#include "runtime/replay/event_reader.hpp"
#include "runtime/replay/replay_cursor.hpp"
#include "runtime/replay/replay_pace.hpp"
#include "runtime/replay/replay_table.hpp"

namespace postrider::replay {
namespace {

using service::Context;
using service::Next;

// How far a replay reads past an event that holds up its position. A restart repeats these events.
constexpr std::size_t max_events_ahead = 10'000;
constexpr std::size_t max_bytes_held = 8U << 20U;
constexpr core::CircuitPolicy replay_circuit{milliseconds(100), milliseconds(5000)};
constexpr milliseconds poll_interval{20};
constexpr milliseconds max_connect_timeout{5000};
constexpr milliseconds drain_timeout{1000};
// A broker deduplicates by event id and generation. Each replay has a generation of its own, which
// no retried dead letter reaches.
constexpr std::int64_t first_replay_generation = 1'000'000;
constexpr std::int64_t replay_generations = 1'000'000'000;

Route limited_by(Route route, const PublisherTraits& traits) {
  route.window = std::min(route.window, traits.window);
  route.one_address = traits.one_address;
  return route;
}

class ReplayRun final : public service::Service {
 public:
  ReplayRun(Replay replay, ReplayedRoute replayed, RunConnections connections,
            const RunOptions& options)
      : Service(run_name(replay)),
        replay_(std::move(replay)),
        replayed_(std::move(replayed)),
        connections_(std::move(connections)),
        options_(options),
        tables_(*connections_.tables, options.store_timeout),
        reader_(tables_, replayed_, replay_.selection, options.archive, EventReader::Purpose::send),
        sender_(limited_by(route_, connections_.publisher->traits()), replay_circuit, *random_),
        cursor_(replay_),
        pace_(replay_.rate) {
    options_.on_start(replay_);
  }

  /// While the progress cannot be stored, the step fails before it sends anything. The run keeps
  /// what it knows, so a full disk or a database outage repeats no event.
  Result<Next> step(const Context& context) override {
    if (released_) return Next::done();
    if (is_over()) return release(context);
    // A relay that was frozen learns here that it has lost the lease.
    if (context.now() >= next_renewal_) {
      POSTRIDER_TRY(save(options_.lease_time, context));
      if (is_over()) return Next::at_once();
    }
    if (wants_batch(context.now())) {
      POSTRIDER_TRY(end_batch(context));
      if (!is_over() && context.now() >= pace_.next_batch()) {
        POSTRIDER_TRY(read_batch(context));
        return Next::at_once();
      }
    }
    if (is_over() || exchange_messages(context)) return Next::at_once();
    const auto now = context.now();
    const auto next_batch = pace_.next_batch();
    return Next::at(std::min(now + poll_interval, next_batch > now ? next_batch : Instant::max()));
  }

  void finish(const Context& context) override {
    if (released_) return;
    if (const auto done = release(context); !done) options_.on_error(done.error());
  }

  [[nodiscard]] service::Backoff backoff(const Error& /*error*/) const override {
    return {replay_circuit.probe_least, replay_circuit.probe_most};
  }

 private:
  [[nodiscard]] bool is_complete() const {
    return cursor_.ahead() == 0 && cursor_.read_seq() >= replay_.last_seq;
  }
  [[nodiscard]] bool is_over() const {
    return !allowed_ || obstacle_ || is_complete() ||
           (cursor_.has_failed() && sender_.in_flight() == 0);
  }
  [[nodiscard]] Deadline store_deadline() const { return Deadline::after(options_.store_timeout); }

  [[nodiscard]] bool wants_batch(Instant now) const {
    if (cursor_.failed_at() || cursor_.read_seq() >= replay_.last_seq) return false;
    if (cursor_.ahead() == 0) return true;
    if (cursor_.ahead() >= max_events_ahead || sender_.bytes() >= max_bytes_held) return false;
    // Going past an event that may yet stop the replay would only make duplicates.
    const bool goes_on = replay_.skip_failed && route_.on_unknown == OnUnknown::retry;
    return (goes_on && sender_.is_held_up(now)) || sender_.needs_probe(now);
  }

  Result<void> read_batch(const Context& context) {
    const auto began = context.now();
    auto batch = reader_.next(cursor_.read_seq(), replay_.last_seq, pace_.batch_size());
    if (!batch) {
      if (batch.error().disposition == Disposition::retry) return batch.error();
      obstacle_ = batch.error();
      return {};
    }
    batch_events_ = std::ssize(batch->events);
    for (auto& event : batch->events) {
      const auto last_failure = cursor_.add(*event);
      sender_.add(std::move(event), last_failure);
    }
    cursor_.mark_read(batch->end);
    pace_.begin_batch(began, batch_events_);
    reading_time_ = context.now() - began;
    return {};
  }

  Result<void> end_batch(const Context& context) {
    if (!reading_time_) return {};
    const auto began = context.now();
    if (batch_events_ > 0) POSTRIDER_TRY(save(options_.lease_time, context));
    const auto used = *reading_time_ + (context.now() - began);
    reading_time_.reset();
    return pace_.end_batch(tables_, context.clock, used);
  }

  /// Returns whether anything was in flight.
  bool exchange_messages(const Context& context) {
    auto& publisher = *connections_.publisher;
    auto messages = sender_.take(context.now());
    const bool busy = sender_.in_flight() > 0;
    for (auto& message : messages)
      message.generation =
          static_cast<int>(first_replay_generation + replay_.id % replay_generations);
    if (!messages.empty()) {
      const auto deadline = Deadline::after(std::min(route_.timeout, max_connect_timeout));
      if (const auto submitted = publisher.submit(messages, deadline); !submitted) {
        for (const auto& message : messages)
          record({{message.attempt, outcome_of(submitted.error())}}, context);
      }
    }
    // Polling an idle publisher lets it answer the broker's heartbeats.
    const auto timeout = sender_.in_flight() > 0 ? poll_interval : milliseconds(0);
    record(publisher.poll(Deadline::after(timeout)), context);
    return busy;
  }

  void record(std::vector<MessageOutcome> outcomes, const Context& context) {
    const auto now = context.now();
    for (auto& outcome : outcomes) {
      for (const auto& decision : sender_.record(std::move(outcome), now)) {
        cursor_.record(decision);
        if (replay_.skip_failed && decision.verdict.kind == core::Verdict::Kind::failed)
          options_.on_skip(replay_, decision);
      }
    }
    if (const auto failed = cursor_.failed_at()) sender_.end_before(*failed);
  }

  Result<Next> release(const Context& context) {
    const auto deadline = Deadline::after(drain_timeout);
    while (sender_.in_flight() > 0 && !deadline.passed())
      record(connections_.publisher->poll(deadline), context);
    connections_.publisher->close(Deadline::after(drain_timeout));

    if (is_complete()) replay_.state = state::completed;
    if (cursor_.has_failed()) replay_.state = state::failed;
    POSTRIDER_TRY(save(milliseconds(0), context));
    released_ = true;
    if (!obstacle_) {
      options_.on_end(replay_);
      return Next::done();
    }
    options_.on_error(*obstacle_);
    return Next::at(context.now() + pause_after_giving_up);  // Other relays may try meanwhile.
  }

  Result<void> save(milliseconds lease_time, const Context& context) {
    const auto began = context.now();
    next_renewal_ = began;
    replay_.progress = cursor_.progress();
    if (obstacle_) replay_.progress.detail = obstacle_opening + obstacle_->message;
    const UrgentScope urgent;
    const auto stored =
        save_progress(*connections_.database, replay_, lease_time, store_deadline());
    if (!stored) {
      if (core::failure_cause(stored.error()) != core::FailureCause::item) return stored.error();
      obstacle_ = stored.error();  // The row was deleted, for example.
      return {};
    }
    next_renewal_ = began + std::min(options_.lease_time / 3, max_renewal_interval);
    // A replay that was cancelled and resumed with another policy needs a new run.
    const auto& row = *stored;
    allowed_ = allowed_ && row && row->may_send() && row->skip_failed == replay_.skip_failed;
    return {};
  }

  Replay replay_;
  const ReplayedRoute replayed_;
  const Route& route_ = replayed_.route;
  const RunConnections connections_;
  const RunOptions& options_;
  const std::unique_ptr<Random> random_ = system_random();
  Tables tables_;
  EventReader reader_;
  core::OrderedSender sender_;
  ReplayCursor cursor_;
  ReplayPace pace_;

  std::int64_t batch_events_ = 0;
  std::optional<Instant::duration> reading_time_;  // It is set until the last batch has ended.
  Instant next_renewal_;
  bool allowed_ = true;
  bool released_ = false;
  std::optional<Error> obstacle_;  // Another relay may be able to go on, so this one gives up.
};

}  // namespace

std::string run_name(const Replay& replay) {
  return "replay_" + std::to_string(replay.id);
}

std::shared_ptr<service::Service> make_run(Replay replay, ReplayedRoute replayed,
                                           RunConnections connections, const RunOptions& options) {
  return std::make_shared<ReplayRun>(std::move(replay), std::move(replayed), std::move(connections),
                                     options);
}

}  // namespace postrider::replay
