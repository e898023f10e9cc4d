#include <algorithm>
#include <iostream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/try.hpp"
#include "cli/api_call.hpp"
#include "cli/given.hpp"
#include "cli/given_event.hpp"
#include "cli/input_lines.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/events/commands.hpp"
#include "runtime/replay/event_record.hpp"

namespace postrider::cli {
namespace {

constexpr std::size_t most_batch = 500;              // events per transaction
constexpr std::size_t most_batch_bytes = 8U << 20U;  // payload bytes per transaction
// A payload of 1 MiB in which every byte is escaped as \u00xx, and the other members.
constexpr std::size_t most_line_bytes = 8U << 20U;
/// How far the clock of an event's source may be ahead of ours.
constexpr std::chrono::minutes max_clock_skew{1};

Result<IdempotencyKey> key_of(const std::string& given) {
  const auto slash = given.find('/');
  if (slash == std::string::npos) {
    return bad_input("--key has no slash. Write SCOPE/KEY, such as orders-api/request-17.");
  }
  IdempotencyKey key{given.substr(0, slash), given.substr(slash + 1)};
  POSTRIDER_TRY(check(key));
  return key;
}

Result<EventId> write_one(const NewEvent& event, const std::optional<std::string>& given_key,
                          const Session& session) {
  const auto store = session.backend().store();
  if (given_key) {
    const auto key = POSTRIDER_TRY(key_of(*given_key));
    return store->add_once(event, key, session.deadline());
  }
  const auto ids = POSTRIDER_TRY(store->add({&event, 1}, session.deadline()));
  return ids.front();
}

CommandResult emit_one(const EmitOptions& options, const Session& session, Console& console) {
  const auto event = POSTRIDER_TRY(event_of(options));
  const auto id = POSTRIDER_TRY(write_one(event, options.key, session)).value().to_string();
  console.print(text_or_json(options.json, id + "\n", {{"id", id}}));
  return ExitCode::ok;
}

/// Makes an event that brings its own time due now, so that its lag and the expiry of its jobs
/// count from the import. A time in the future would hold up the purge.
Result<void> mark_as_imported(NewEvent& event) {
  const auto now = system_clock().wall();
  if (event.created_at < Timestamp() || event.created_at > now + max_clock_skew) {
    return bad_input(
        "created_at is before 1970 or in the future. Correct it or omit it. To delay the event, "
        "use available_at.");
  }
  event.available_at = std::max(now, event.available_at.value_or(now));
  return {};
}

Result<NewEvent> event_of_line(std::string_view line) {
  auto event = POSTRIDER_TRY(runtime::parse_event_record(line));
  if (event.payload.size() > EventLimits{}.payload_bytes) return too_large("the payload");
  POSTRIDER_TRY(check(event));
  // Files have an empty string for an event without a payload.
  if (!event.payload.empty()) POSTRIDER_TRY(validate_payload("the payload", event));
  if (event.created_at) POSTRIDER_TRY(mark_as_imported(event));
  return event;
}

/// Reads lines of standard input, writes events batch by batch, and knows which line is at fault.
class LineEmitter {
 public:
  LineEmitter(const Session& session, Console& console)
      : session_(session), console_(console), store_(session.backend().store()) {}

  CommandResult run(const EmitOptions& options) {
    InputLines input(std::cin, most_line_bytes);
    for (auto line = input.next(); !line || line->has_value(); line = input.next()) {
      line_ = input.number();
      if (!line) return at_fault(line.error());
      if (line_ < options.from_line) continue;
      POSTRIDER_TRY(take(line->value_or("")));
    }
    POSTRIDER_TRY(flush());
    console_.end_progress();
    console_.print(text_or_json(options.json, counted(written_, "event") + " written.\n",
                                {{"written", written_}}));
    return ExitCode::ok;
  }

 private:
  CliResult<void> take(std::string_view line) {
    auto event = event_of_line(line);
    if (!event) return at_fault(event.error());
    bytes_ += event->payload.size();
    events_.push_back(std::move(event).value());
    lines_.push_back(line_);
    if (events_.size() < most_batch && bytes_ < most_batch_bytes) return {};
    return flush();
  }

  CliResult<void> flush() {
    if (events_.empty()) return {};
    const auto written = store_->add(events_, session_.deadline());
    if (written) {
      note_written(events_.size());
    } else if (written.error().disposition == Disposition::reject && events_.size() > 1) {
      POSTRIDER_TRY(write_one_by_one());
    } else {
      return not_written(written.error());
    }
    events_.clear();
    lines_.clear();
    bytes_ = 0;
    console_.progress(fmt::format("{} written", counted(written_, "event")));
    return {};
  }

  // One of the lines is at fault, and only by itself it says which.
  CliResult<void> write_one_by_one() {
    for (std::size_t i = 0; i < events_.size(); ++i) {
      const auto written = store_->add({&events_[i], 1}, session_.deadline());
      if (!written) {
        return refused(fmt::format("line {}", lines_[i]), written.error(), advice(lines_[i]));
      }
      note_written(1);
    }
    return {};
  }

  Failure not_written(const Error& error) {
    const auto lines = lines_.size() == 1
                           ? fmt::format("line {}", lines_.front())
                           : fmt::format("lines {} to {}", lines_.front(), lines_.back());
    if (error.disposition != Disposition::in_doubt) {
      return refused(lines, error, advice(lines_.front()));
    }
    return refused(lines, error,
                   fmt::format("{} written before that. Check whether these lines were written "
                               "too, and continue with --from-line {} or {}.",
                               counted(written_, "event"), lines_.front(), lines_.back() + 1));
  }

  static Failure refused(const std::string& lines, const Error& error,
                         const std::string& what_now) {
    return {exit_code_of(error.code), fmt::format("{}: {} {}", lines, error.message, what_now)};
  }

  void note_written(std::size_t events) { written_ += static_cast<std::int64_t>(events); }

  // The sound lines before it are written, so that the advice is the same in every case.
  Failure at_fault(const Error& error) {
    POSTRIDER_TRY(flush());
    return refused(fmt::format("line {}", line_), error, advice(line_));
  }

  std::string advice(std::int64_t line) const {
    return written_ == 0 ? "Nothing was written."
                         : fmt::format("{} written before it. Continue with --from-line {}.",
                                       counted(written_, "event"), line);
  }

  const Session& session_;
  Console& console_;
  std::unique_ptr<Store> store_;
  std::vector<NewEvent> events_;     // of the next transaction
  std::vector<std::int64_t> lines_;  // where each of them stood
  std::size_t bytes_ = 0;
  std::int64_t line_ = 0;
  std::int64_t written_ = 0;
};

}  // namespace

CommandResult run_emit(const Call<EmitOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  if (options.flags.jsonl) return LineEmitter(session, console).run(options.flags);
  return emit_one(options.flags, session, console);
}

CommandResult run_emit_for_api(const Call<EmitOptions>& options, Console& console) {
  POSTRIDER_TRY(record_api_call("emit", options.flags.type, options, console));
  return run_emit(options, console);
}

}  // namespace postrider::cli
