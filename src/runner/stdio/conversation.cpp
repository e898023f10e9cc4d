#include "runner/stdio/conversation.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "values/handler_receipts.hpp"

namespace postrider::runner::stdio {
namespace {

// A handler that writes and never reads must not fill the worker's memory with replies.
constexpr std::size_t max_reply_bytes = 1U << 20U;
constexpr std::size_t kept_buffer_bytes = 4U << 20U;
constexpr std::size_t max_kept_places = 4096;

}  // namespace

void Conversation::start(Task task) {
  if (phase_ != Phase::ready) return waiting_.push_back(std::move(task));
  const auto id = ++last_id_;
  const auto kept = places_.extract(task.job.delivery_id);
  const AttemptId place = kept ? kept.mapped() : 0;
  if (const auto written = append_run(outgoing_, id, task, options_.keep_errors, place); !written) {
    return effects_.reports.push_back(
        {task.dispatch_id, JobOutcome::fail(job_code::undecodable, written.error().message)});
  }
  if (starts_expected_ && !hello_.reports_starts) effects_.starts.push_back({task.dispatch_id});
  attempts_.emplace(id,
                    OpenAttempt{std::move(task), sent_total_ + unsent().size(), kept ? place : id});
}

void Conversation::cancel(const DispatchId& dispatch) {
  if (const auto attempt = find(dispatch); attempt != attempts_.end())
    outgoing_ += cancel_frame(attempt->first);
  if (std::erase_if(waiting_, [&](const Task& task) { return task.dispatch_id == dispatch; }) > 0)
    effects_.reports.push_back({dispatch, Interrupted{.may_have_begun = false}});
}

void Conversation::recall(const DispatchId& dispatch) {
  const auto attempt = find(dispatch);
  if (attempt == attempts_.end() || !hello_.reports_starts) return;
  outgoing_ += recall_frame(attempt->first);
  if (places_.size() >= max_kept_places) places_.clear();  // Nearly all have run elsewhere.
  places_[attempt->second.task.job.delivery_id] = attempt->second.place;
}

void Conversation::receive(std::string_view bytes) {
  splitter_.feed(bytes, [this](auto piece, std::string_view text) { on_piece(piece, text); });
}

void Conversation::answer_update(AttemptId id, const Result<AttemptState>& state) {
  const auto attempt = attempts_.find(id);
  if (attempt == attempts_.end()) return;
  attempt->second.updating = false;
  reply(state_frame(id, state));
  if (attempt->second.result) finish(attempt, *attempt->second.result);
}

void Conversation::mark_sent(std::size_t bytes) {
  sent_ += bytes;
  sent_total_ += bytes;
  reply_bytes_ -= std::min(reply_bytes_, bytes);
  if (sent_ * 2 < outgoing_.size()) return;
  outgoing_.erase(0, std::exchange(sent_, 0));
  if (outgoing_.empty() && outgoing_.capacity() > kept_buffer_bytes) outgoing_.shrink_to_fit();
}

void Conversation::disconnect(const AttemptEnd& end, EndCause cause, std::size_t unread,
                              std::string_view reason) {
  splitter_.finish([this](auto piece, std::string_view text) { on_piece(piece, text); });
  const auto give_back = [&](const Task& task) {
    effects_.reports.push_back({task.dispatch_id, JobOutcome::retry("cannot_start", reason),
                                EndCause::handler_unavailable});
  };
  for (const auto& [id, attempt] : std::exchange(attempts_, {})) {
    if (attempt.result) {
      effects_.reports.push_back({attempt.task.dispatch_id, *attempt.result});
    } else if (attempt.frame_end + unread > sent_total_) {
      give_back(attempt.task);
    } else {
      effects_.reports.push_back({attempt.task.dispatch_id, end, cause});
    }
  }
  for (const auto& task : std::exchange(waiting_, {}))
    give_back(task);
  phase_ = Phase::awaiting_hello;
  hello_ = {};
  leaving_ = false;
  outgoing_.clear();
  sent_ = reply_bytes_ = 0;
  sent_total_ = 0;
}

Effects Conversation::take_effects() {
  return std::exchange(effects_, {});
}

void Conversation::log(Severity severity, std::string_view kind,
                       const StdioOptions::LogFields& fields) const {
  if (options_.log) options_.log(severity, kind, fields);
}

void Conversation::on_piece(FrameSplitter::Piece piece, std::string_view text) {
  switch (piece) {
    case FrameSplitter::Piece::frame:
      effects_.heard = true;
      return std::visit([this](const auto& frame) { this->on(frame); }, parse_frame(text));
    case FrameSplitter::Piece::output:
      return effects_.output.append(text).push_back('\n');
    case FrameSplitter::Piece::oversized:
      return complain("oversized_frame", "The frame exceeds 1 MiB. Shorten its traceback.");
  }
}

void Conversation::on(const Malformed& frame) {
  complain("malformed_frame", frame.reason);
}

void Conversation::on(const Hello& frame) {
  if (phase_ != Phase::awaiting_hello) return on(Malformed{"Send hello only once."});
  if (frame.protocol != protocol_version) {
    phase_ = Phase::refused;
    refusal_ = "The handler speaks another version of the protocol. Update the older side.";
    return complain("unsupported_protocol",
                    fmt::format("The handler speaks protocol {}, and this postrider speaks {}. Use "
                                "a client and a postrider of the same release.",
                                frame.protocol, protocol_version));
  }
  if (options_.needs_stores && !frame.keeps_stores_apart) {
    phase_ = Phase::refused;
    refusal_ =
        "The configuration has many [stores], but the handler's hello lacks \"stores\":true, so it "
        "could write one store's work into another. Upgrade its client, or choose one store with "
        "--store NAME or POSTRIDER_STORE_NAME.";
    return complain("stores_unsupported", refusal_);
  }
  if (slots_ == 0) {
    starts_expected_ = frame.reports_starts;
    slots_ = options_.slots.value_or(
        std::min(frame.concurrency.value_or(options_.default_slots), options_.max_requested_slots));
  }
  phase_ = Phase::ready;
  hello_ = frame;
  if (options_.declare_schedules) options_.declare_schedules(frame.schedules);
  if (options_.declare_handlers) options_.declare_handlers(frame.handlers);
  outgoing_ += ready_frame(slots_, options_, frame);
  for (auto& task : std::exchange(waiting_, {}))
    start(std::move(task));
}

void Conversation::on(const AttemptResult& frame) {
  const auto attempt = find_running(frame.id);
  if (attempt == attempts_.end()) return;
  if (frame.exception) log_exception(attempt->second.task, *frame.exception);
  if (!frame.outcome) complain("bad_result", frame.outcome.error().message);
  auto outcome = frame.outcome ? *frame.outcome
                               : JobOutcome::fail("bad_result", frame.outcome.error().message);
  // The code of a job's success says why its result is missing.
  if (!attempt->second.task.receipt && outcome.kind == JobOutcome::Kind::done &&
      outcome.code == receipt_written_code) {
    outcome.code.clear();
  }
  if (!attempt->second.updating) return finish(attempt, std::move(outcome));
  attempt->second.result = std::move(outcome);
}

void Conversation::on(const Update& frame) {
  const auto attempt = find_running(frame.id);
  // The handler waits for a state, also if its attempt is over.
  if (attempt == attempts_.end()) return reply(state_frame(frame.id, AttemptState{}));
  if (attempt->second.updating)
    return on(Malformed{"This attempt has an update in flight. Wait for its state first."});
  if (!frame.change) return reply(state_frame(frame.id, frame.change.error()));
  attempt->second.updating = true;
  auto change = *frame.change;
  change.delivery_id = attempt->second.task.job.delivery_id;
  change.dispatch_id = attempt->second.task.dispatch_id;
  const auto& store = attempt->second.task.store;
  effects_.updates.push_back({frame.id, std::move(change), store ? store->name : std::string()});
}

void Conversation::on(const Starts& frame) {
  if (!hello_.reports_starts) return on(Malformed{"Set starts in hello before you report them."});
  for (const auto id : frame.ids) {
    const auto attempt = attempts_.find(id);
    if (attempt == attempts_.end() || attempt->second.started == frame.started) continue;
    attempt->second.started = frame.started;
    if (starts_expected_)
      effects_.starts.push_back({attempt->second.task.dispatch_id, frame.started});
  }
}

void Conversation::on(const Stop& frame) {
  if (frame.is_idle && options_.on_idle) options_.on_idle();
  effects_.stop = leaving_ = true;
}

Conversation::Attempts::iterator Conversation::find(const DispatchId& dispatch) {
  return std::find_if(attempts_.begin(), attempts_.end(),
                      [&](const auto& each) { return each.second.task.dispatch_id == dispatch; });
}

Conversation::Attempts::iterator Conversation::find_running(AttemptId id) {
  const auto attempt = attempts_.find(id);
  if (attempt != attempts_.end() && !attempt->second.result) return attempt;
  complain("unknown_attempt",
           fmt::format("Attempt {} is not running. Send one result for each run frame.", id));
  return attempts_.end();
}

void Conversation::finish(Attempts::iterator attempt, AttemptEnd end) {
  effects_.reports.push_back({attempt->second.task.dispatch_id, std::move(end)});
  attempts_.erase(attempt);
}

void Conversation::log_exception(const Task& task, const HandlerException& exception) const {
  StdioOptions::LogFields fields;
  if (task.store && options_.needs_stores) fields.emplace_back("store", task.store->name);
  if (task.receipt) {
    fields.emplace_back("route", task.receipt->consumer);
    fields.emplace_back("event_id", task.receipt->message_id);
  } else {
    fields.emplace_back("route", task.job.route);
    fields.emplace_back("job", task.job.job);
    fields.emplace_back("delivery_id", task.job.delivery_id.value().to_string());
    fields.emplace_back("event_id", task.job.event_id.value().to_string());
  }
  fields.emplace_back("type", exception.type);
  if (!exception.traceback.empty()) fields.emplace_back("traceback", exception.traceback);
  log(Severity::warning, "handler_exception", fields);
}

void Conversation::complain(std::string_view code, const std::string& message) {
  log(Severity::error, "handler_protocol_error",
      {{"code", std::string(code)}, {"detail", message}});
  reply(error_frame(code, message));
}

void Conversation::reply(const std::string& frame) {
  if (reply_bytes_ > max_reply_bytes) return;
  reply_bytes_ += frame.size();
  outgoing_ += frame;
}

}  // namespace postrider::runner::stdio
