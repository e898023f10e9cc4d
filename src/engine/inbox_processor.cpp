#include "engine/inbox_processor.hpp"

#include <algorithm>
#include <cstddef>
#include <exception>
#include <map>
#include <utility>
#include <variant>

#include <postrider/handlers.hpp>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "base/utf8.hpp"
#include "values/inbox_source.hpp"

namespace postrider::engine {
namespace {

using core::InboxOutcome;
using Kind = InboxOutcome::Kind;

/// An application's wrapper around one of our stores may forward `due` but not `scan`, and then
/// returns no cursor. `due` finds a queue's messages only under the source that includes the queue.
Result<InboxScanResult> scan_queue(InboxStore& store, const InboxScan& request) {
  auto found = store.scan(request);
  const auto source = join_inbox_source(request.source, request.queue);
  if (!found || !found->cursor.empty() || source == request.source) return found;
  const auto of_queue = store.due(request.consumer, source, request.halt, request.limit);
  if (!of_queue) return of_queue.error();
  found->more = found->more || of_queue->size() >= request.limit;
  found->due.insert(found->due.end(), of_queue->begin(), of_queue->end());
  return found;
}

// A conflict usually has a winner, so repeating at once helps. After so many the message waits.
constexpr int most_repeats = 3;

bool is_contention(const Error& error) {
  return error.disposition == Disposition::retry &&
         (error.code == ErrorCode::conflict || error.code == ErrorCode::busy);
}

bool is_other_content(const Error& error) {
  return error.disposition == Disposition::reject && error.code == ErrorCode::conflict;
}

InboxOutcome outcome_of(const JobOutcome& handled) {
  if (handled.kind == JobOutcome::Kind::done) return {Kind::processed};
  auto kind = handled.kind == JobOutcome::Kind::retry ? Kind::refused : Kind::rejected;
  if (handled.kind == JobOutcome::Kind::snooze || handled.code == job_code::no_handler)
    kind = Kind::snoozed;
  return {.kind = kind,
          .code = handled.code,
          .delay = handled.delay,
          .detail = handled.detail,
          .error = handled.error};
}

InboxOutcome outcome_of_error(const Error& error) {
  if (is_contention(error)) return {Kind::contention};
  auto outcome = outcome_of(job_outcome_of(Result<void>(error)));
  // A signal for a saga that has not started must not hold back the event that starts it.
  outcome.early = error.origin == "saga" && error.code == ErrorCode::not_found &&
                  error.disposition == Disposition::retry;
  return outcome;
}

InboxOutcome explained(Kind kind, std::string_view detail, std::string code = {}) {
  return {kind, std::move(code), std::nullopt, clean_text(detail, JobOutcome::detail_bytes)};
}

/// Calls the application's code. What it throws is not quoted, as it may hold a payload.
template <class Call, class Otherwise>
auto guarded(Call call, Otherwise otherwise) -> decltype(call()) {
  try {
    return call();
  } catch (...) {
    return otherwise();
  }
}

Error callback_threw() {
  return {ErrorCode::unavailable, Disposition::retry,
          "a function given to the receiver threw an exception. Check that it can connect.",
          "receiver", ""};
}

/// Claims the message's receipt, unless version 0.1 has written another one for it.
Result<InboxResult> claim_unless_received_before(InboxStore& store, const core::Arrival& arrival) {
  const auto receipt = arrival.receipt();
  const auto& former = arrival.former_receipt;
  if (!former) return store.claim(receipt);
  // Under the same key the claim meets the former receipt, which saves a query in the usual case.
  const bool same_key =
      former->source == receipt.source && former->message_id == receipt.message_id;
  std::optional<Result<InboxResult>> claimed;
  if (same_key) {
    claimed.emplace(store.claim(receipt));
    if (*claimed || !is_other_content(claimed->error())) return *claimed;
  }
  const auto known = store.has_equal_receipt(*former);
  if (!known) return known.error();
  if (*known) return InboxResult::duplicate;
  return claimed ? *claimed : store.claim(receipt);
}

/// Each source of receipts needs a statement. The messages of further sources are not looked up.
constexpr std::size_t max_lookup_sources = 8;

/// Adds a receipt of `arrival` to the lookup for its source. Returns false if there is no room.
bool add_to_lookup(std::map<std::string, InboxLookup>& lookups, const core::Arrival& arrival,
                   const InboxMessage& receipt) {
  auto lookup = lookups.find(receipt.source);
  if (lookup == lookups.end()) {
    if (lookups.size() == max_lookup_sources) return false;
    InboxLookup first{receipt.consumer, arrival.identity.source, arrival.place.queue,
                      receipt.source};
    lookup = lookups.emplace(receipt.source, std::move(first)).first;
  }
  lookup->second.ids.push_back(receipt.message_id);
  if (const auto& key = arrival.place.ordering_key; !key.empty())
    lookup->second.keys.push_back(key);
  return true;
}

bool has_trace(const InboxTraces& traces, const core::Arrival& arrival) {
  return traces.ids.contains(arrival.identity.message_id) ||
         traces.keys.contains(arrival.place.ordering_key) ||
         (arrival.former_receipt && traces.ids.contains(arrival.former_receipt->message_id)) ||
         arrival.predates({traces.horizon_ms, traces.horizon_ms});
}

}  // namespace

core::Arrival arrival_of(IncomingMessage message, const ReceiverOptions& options) {
  auto decoded = guarded([&] { return options.decode(message); }, callback_threw);
  return core::identify(std::move(message), std::move(decoded), options);
}

template <class Body>
auto InboxProcessor::in_transaction(Body body) -> decltype(body()) {
  if (auto begun = store_->begin(); !begun) return begun.error();
  auto result = body();
  if (!result) {
    store_->roll_back();
  } else if (auto committed = store_->commit(); !committed) {
    return committed.error();
  }
  return result;
}

Result<WorkReport> InboxProcessor::run(const core::Work& work) {
  if (!store_) {
    auto connected = guarded([&] { return (*stores_)(); }, callback_threw);
    if (!connected) return connected.error();
    store_ = std::move(connected).value();
  }
  auto report = process(work);
  if (!report) store_.reset();
  return report;
}

Result<WorkReport> InboxProcessor::process(const core::Work& work) {
  if (const auto* arrival = std::get_if<core::Work::Delivered>(&work.subject))
    return settle({.arrival = **arrival, .is_clear = work.is_clear});
  if (const auto* due = std::get_if<core::DueMessage>(&work.subject)) return process(*due);
  if (const auto* lookup = std::get_if<core::Lookup>(&work.subject)) return process(*lookup);
  return process(std::get<core::Scan>(work.subject));
}

Result<WorkReport> InboxProcessor::process(const core::Scan& scan) {
  const auto found = in_transaction([&] {
    return scan_queue(*store_, {options_->consumer, options_->source, options_->queue,
                                options_->halt_on_failure, core::Scan::limit, scan.cursor});
  });
  if (!found) return found.error();
  WorkReport report;
  report.scan = {found->more, found->cursor, read_ahead_store() != nullptr};
  for (const auto& entry : found->due) {
    report.due.push_back(
        {entry.id, entry.place.ordering_key, entry.failure_code == inbox_code::unfinished});
  }
  return report;
}

Result<WorkReport> InboxProcessor::process(const core::Lookup& lookup) {
  auto* const store = read_ahead_store();
  POSTRIDER_ASSERT(store != nullptr);
  std::map<std::string, InboxLookup> by_source;
  std::vector<const core::Arrival*> asked;
  for (const auto& arrival : lookup.messages) {
    const auto& former = arrival->former_receipt;
    if (add_to_lookup(by_source, *arrival, arrival->receipt()) &&
        (!former || add_to_lookup(by_source, *arrival, *former))) {
      asked.push_back(arrival.get());
    }
  }
  InboxTraces traces;
  for (const auto& each : by_source) {
    auto found = POSTRIDER_TRY(store->find_traces(each.second));
    traces.ids.merge(found.ids);
    traces.keys.merge(found.keys);
    traces.horizon_ms = std::max(traces.horizon_ms, found.horizon_ms);
  }
  WorkReport report;
  for (const auto* arrival : asked) {
    if (!has_trace(traces, *arrival)) report.findings.clear.push_back(arrival->message.tag);
  }
  return report;
}

Result<WorkReport> InboxProcessor::process(const core::DueMessage& due) {
  InboxVerdict presumed;
  auto taken = in_transaction([&]() -> Result<std::optional<StoredMessage>> {
    auto stored = store_->take(due.id);
    if (!stored || !*stored) return stored;
    const auto& entry = (*stored)->entry;
    presumed = core::presume_crash(entry, *options_);
    if (auto counted = store_->update(entry.id, entry.attempts, presumed); !counted) {
      return counted.error();
    }
    return stored;
  });
  if (!taken) return taken.error();
  if (!*taken) return WorkReport{};
  auto& stored = **taken;
  if (presumed.status == InboxStatus::failed) {
    return WorkReport{stored.entry.message_id, stored.entry.type, {}, presumed, {}};
  }
  // The row gives an id to a message that had none, so an operator can retry such a dead letter.
  if (stored.message.position.empty()) stored.message.position = stored.entry.message_id;
  auto arrival = arrival_of(std::move(stored.message), *options_);
  arrival.place.ordering_key = stored.entry.place.ordering_key;
  arrival.place.version = stored.entry.place.version;
  return settle({arrival, &stored});
}

Result<WorkReport> InboxProcessor::settle(Subject subject) {
  const auto& arrival = subject.arrival;
  const auto outcome = attempt(subject);
  if (!outcome) return outcome.error();
  WorkReport report;
  report.message_id = arrival.identity.message_id;
  if (arrival.event) report.type = arrival.event->type;
  report.findings.processed = outcome->kind == Kind::processed;
  if (outcome->settled()) {
    report.result =
        outcome->kind == Kind::processed ? InboxResult::processed : InboxResult::duplicate;
  } else {
    const auto before = subject.stored != nullptr ? subject.stored->entry : InboxEntry();
    report.verdict = core::judge_message(*outcome, before.attempts, *options_, before.failure_code);
    const auto deferred = in_transaction([&] { return defer(subject, *report.verdict); });
    if (!deferred) return deferred.error();
  }
  if (subject.next) report.due.push_back({*subject.next, arrival.place.ordering_key, false});
  return report;
}

Result<InboxOutcome> InboxProcessor::attempt(Subject& subject) {
  if (!subject.arrival.event) return explained(Kind::undecodable, subject.arrival.fault);
  for (int repeats = 0; repeats <= most_repeats; ++repeats) {
    auto outcome = attempt_once(subject);
    store_->roll_back();
    subject.is_clear = false;
    const bool contended =
        outcome ? outcome->kind == Kind::contention : is_contention(outcome.error());
    if (!contended) return outcome;
  }
  return InboxOutcome{Kind::contention};
}

/// Commits only when there is something to keep; the caller rolls back the rest.
Result<InboxOutcome> InboxProcessor::attempt_once(Subject& subject) {
  if (auto begun = store_->begin(); !begun) return begun.error();
  if (subject.stored != nullptr) {
    const auto locked = store_->lock(subject.stored->entry.id);
    if (!locked) return locked.error();
    if (!*locked) return InboxOutcome{Kind::duplicate};
  }
  auto outcome = admit_and_handle(subject);
  if (!outcome || !outcome->settled()) return outcome;
  if (outcome->kind == Kind::duplicate && subject.stored == nullptr) return outcome;
  auto ended = advance_line(subject);
  if (ended) ended = store_->commit();
  if (ended) return outcome;
  if (ended.error().disposition != Disposition::reject) return ended.error();
  // The handler has ignored a failed statement, or broken a deferred constraint.
  return explained(Kind::refused, ended.error().message,
                   std::string(to_string(ended.error().code)));
}

Result<InboxOutcome> InboxProcessor::admit_and_handle(Subject& subject) {
  const auto& arrival = subject.arrival;
  if (subject.is_clear) read_ahead_store()->expect_new(*arrival.event);
  // Before the checks, as it waits for another receiver that has the message in a transaction.
  const auto claimed = subject.is_clear ? store_->claim(arrival.receipt())
                                        : claim_unless_received_before(*store_, arrival);
  if (!claimed && is_other_content(claimed.error())) {
    return explained(Kind::content_conflict,
                     "Another message with this id was processed before. Make the sender's ids "
                     "unique, or set id_from.");
  }
  if (!claimed) return claimed.error();
  if (*claimed == InboxResult::duplicate) return InboxOutcome{Kind::duplicate};
  const auto obstacle = find_obstacle(subject);
  if (!obstacle) return obstacle.error();
  if (*obstacle == Kind::older_than_receipts) {
    return explained(Kind::older_than_receipts,
                     "The message is older than receipts that were purged, so it may have been "
                     "processed before. Discard it if it has, and otherwise retry it.");
  }
  if (*obstacle) return InboxOutcome{**obstacle};
  if (arrival.place.version != InboxPlace::unchecked) {
    const auto advanced = store_->advance_version(arrival.identity, arrival.place);
    if (!advanced) return advanced.error();
  }
  return handle(*arrival.event);
}

Result<core::Obstacle> InboxProcessor::find_obstacle(Subject& subject) {
  if (subject.is_clear) return core::Obstacle();
  const auto& arrival = subject.arrival;
  const auto* stored = subject.stored;
  const auto line = line_of(subject);
  if (!line) return line.error();
  subject.has_line = line->head_id.has_value();
  const auto in_line =
      stored != nullptr ? core::check_line(*line, stored->entry) : core::check_line(*line, arrival);
  const bool waived =
      options_->versions == VersionPolicy::accept || (stored != nullptr && stored->version_waived);
  if (in_line || waived || arrival.place.version == InboxPlace::unchecked) return in_line;
  const auto last = store_->version(arrival.identity, arrival.place);
  if (!last) return last.error();
  return core::check_version(arrival.place.version, *last, *options_);
}

InboxOutcome InboxProcessor::handle(const ReceivedEvent& event) {
  return guarded(
      [&] {
        const auto handled = store_->run_handler(event);
        return handled ? outcome_of(*handled) : outcome_of_error(handled.error());
      },
      [] { return outcome_of(job_outcome_of(std::current_exception())); });
}

Result<void> InboxProcessor::advance_line(Subject& subject) {
  if (subject.stored != nullptr) {
    if (auto removed = store_->remove(subject.stored->entry.id); !removed) return removed;
  } else if (!subject.has_line) {
    return {};
  }
  const auto line = line_of(subject);
  if (!line) return line.error();
  subject.next = line->head_id;
  if (!line->head_id) return {};
  if (line->head_version == InboxPlace::unchecked) return wake_head(subject, *line);
  return store_->wake(*line->head_id);
}

Result<void> InboxProcessor::wake_head(Subject& subject, const InboxLine& line) {
  if (!line.head_id || !line.head_parked) return {};
  subject.next = line.head_id;
  return store_->wake(*line.head_id);
}

Result<void> InboxProcessor::defer(Subject& subject, const InboxVerdict& verdict) {
  subject.next.reset();
  const auto& arrival = subject.arrival;
  const auto* const stored = subject.stored;
  auto written = stored != nullptr
                     ? store_->update(stored->entry.id, stored->entry.attempts + 1, verdict)
                     : store_->insert(arrival.identity, arrival.event ? arrival.event->type : "",
                                      arrival.place, arrival.message, verdict);
  const bool runs_next = stored == nullptr && verdict.failure_code == inbox_code::redelivered;
  // A message that was just parked may have lost its predecessor meanwhile.
  const bool may_have_new_head =
      verdict.failure_code == inbox_code::behind || verdict.leaves_line ||
      (verdict.status == InboxStatus::failed && !options_->halt_on_failure);
  if (!written || !(runs_next || may_have_new_head)) return written;
  const auto line = line_of(subject);
  if (!line) return line.error();
  if (runs_next) subject.next = line->own_id;
  return wake_head(subject, *line);
}

Result<InboxLine> InboxProcessor::line_of(const Subject& subject) {
  return store_->line(subject.arrival.identity, subject.arrival.place, options_->halt_on_failure);
}

ReadAheadStore* InboxProcessor::read_ahead_store() const {
  return dynamic_cast<ReadAheadStore*>(store_.get());
}

}  // namespace postrider::engine
