#include "runner/stdio/handler_frames.hpp"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/utf8.hpp"
#include "values/event_line.hpp"
#include "values/handler_faults.hpp"
#include "values/handler_receipts.hpp"
#include "values/name_check.hpp"
#include "values/subscriber.hpp"

namespace postrider::runner::stdio {
namespace {

using nlohmann::json;

constexpr std::size_t max_traceback_bytes = 16U << 10U;
constexpr std::int64_t max_concurrency = 1000;
constexpr int max_schedule_levels = 16;

std::string json_string(std::string_view text) {
  const bool plain = std::ranges::all_of(
      text, [](char c) { return c >= ' ' && c < '\x7f' && c != '"' && c != '\\'; });
  if (plain) return std::string(1, '"').append(text).append(1, '"');
  return json(text).dump(-1, ' ', false, json::error_handler_t::replace);
}

/// A traceback or a detail that was cut can hold invalid UTF-8 or half a surrogate pair. The result
/// beside it must not be lost for that.
std::string without_broken_characters(std::string_view frame) {
  auto text = clean_text(frame, frame.size());
  for (auto at = text.find('\\'); at != std::string::npos; at = text.find('\\', at + 2)) {
    const bool surrogate = at + 6 <= text.size() && text[at + 1] == 'u' &&
                           (text[at + 2] == 'd' || text[at + 2] == 'D') && text[at + 3] >= '8';
    if (surrogate) text.replace(at + 2, 4, "fffd");
  }
  return text;
}

/// The fields of one object. The first field of a wrong type is remembered as the fault.
class FrameFields {
 public:
  explicit FrameFields(const json& object) : object_(object) {}

  [[nodiscard]] const json* find(const char* name) const {
    const auto found = object_.find(name);
    return found == object_.end() || found->is_null() ? nullptr : &*found;
  }

  std::optional<std::string> text(const char* name) {
    const auto* const value = find(name);
    if (value == nullptr) return std::nullopt;
    if (value->is_string()) return value->get<std::string>();
    refuse(fmt::format("{} must be a string.", name));
    return std::nullopt;
  }

  /// Accepts 1000.0 too, and clamps what JavaScript could not represent.
  std::optional<std::int64_t> integer(const char* name) {
    constexpr double limit = 9e15;
    const auto* const value = find(name);
    if (value == nullptr) return std::nullopt;
    if (value->is_number()) {
      const auto number = std::clamp(value->get<double>(), -limit, limit);
      const auto whole = static_cast<std::int64_t>(number);
      if (static_cast<double>(whole) == number) return whole;
    }
    refuse(fmt::format("{} must be an integer.", name));
    return std::nullopt;
  }

  /// A string, or a number as text. Anything else is empty.
  [[nodiscard]] std::string text_or_number(const char* name) const {
    const auto* const value = find(name);
    if (value != nullptr && value->is_string()) return value->get<std::string>();
    return value != nullptr && value->is_number() ? value->dump() : std::string();
  }

  /// Any number, within the bounds of a delay.
  [[nodiscard]] std::optional<milliseconds> delay() const {
    const auto* const value = find("delay_ms");
    if (value == nullptr || !value->is_number()) return std::nullopt;
    const auto most = static_cast<double>(JobOutcome::most_delay.count());
    return milliseconds(static_cast<std::int64_t>(std::clamp(value->get<double>(), 1.0, most)));
  }

  void refuse(std::string reason) {
    if (fault_.empty()) fault_ = std::move(reason);
  }
  [[nodiscard]] const std::string& fault() const { return fault_; }

 private:
  const json& object_;
  std::string fault_;
};

/// Writing JSON recurses, so a document that is nested without bound must not get that far.
bool is_nested_within(const json& value, int levels) {
  return !value.is_structured() || (levels > 0 && std::ranges::all_of(value, [&](const json& each) {
                                      return is_nested_within(each, levels - 1);
                                    }));
}

std::map<std::string, std::size_t> queue_concurrency_of(FrameFields& fields) {
  std::map<std::string, std::size_t> limits;
  const auto* const given = fields.find("queue_concurrency");
  if (given == nullptr) return limits;
  const auto is_limit = [](const json& value) {
    return value.is_number_integer() && value >= 1 && value <= max_concurrency;
  };
  if (!given->is_object() || !std::ranges::all_of(*given, is_limit)) {
    fields.refuse("queue_concurrency must map names of queues to integers from 1 to 1000.");
    return limits;
  }
  given->get_to(limits);
  return limits;
}

HandlerFrame starts_of(const FrameFields& fields, bool started) {
  const auto* const ids = fields.find("ids");
  const auto is_id = [](const json& value) { return value.is_number_integer(); };
  if (ids == nullptr || !ids->is_array() || !std::ranges::all_of(*ids, is_id))
    return Malformed{"ids must be an array of the integer ids of run frames."};
  return Starts{ids->get<std::vector<AttemptId>>(), started};
}

void read_handlers(FrameFields& fields, Hello& hello) {
  auto handlers = json::object();
  for (const auto* const name :
       {"subscribers", "retired", "jobs", "messages", "unrouted", "definitions"}) {
    const auto* const field = fields.find(name);
    if (field == nullptr) continue;
    if (!is_nested_within(*field, max_schedule_levels))
      return fields.refuse(fmt::format("{} is nested too deeply.", name));
    handlers[name] = *field;
  }
  hello.subscribes = handlers.contains("subscribers") || handlers.contains("retired");
  hello.handlers = handlers.dump();
  for (const auto& subscriber : handlers["subscribers"])
    hello.sets_on_failed = hello.sets_on_failed || subscriber.contains("on_failed");
}

HandlerFrame hello_of(FrameFields& fields) {
  Hello hello;
  hello.protocol = fields.integer("protocol").value_or(0);
  if (const auto wish = fields.integer("concurrency"))
    hello.concurrency =
        static_cast<std::size_t>(std::clamp<std::int64_t>(*wish, 1, max_concurrency));
  const auto* const pings = fields.find("ping");
  hello.answers_pings = pings != nullptr && *pings == true;
  const auto* const starts = fields.find("starts");
  hello.reports_starts = starts != nullptr && *starts == true;
  if (hello.reports_starts && !hello.answers_pings) fields.refuse("starts needs ping. Set both.");
  const auto* const stores = fields.find("stores");
  hello.keeps_stores_apart = stores != nullptr && *stores == true;
  hello.queue_concurrency = queue_concurrency_of(fields);
  hello.pid = fields.integer("pid").value_or(0);
  if (const auto* const schedules = fields.find("schedules")) {
    if (!is_nested_within(*schedules, max_schedule_levels))
      return Malformed{"schedules is nested too deeply. Give each payload as a string."};
    hello.schedules = schedules->dump();
  }
  read_handlers(fields, hello);
  if (!fields.fault().empty()) return Malformed{fields.fault()};
  return hello;
}

ErrorText error_text_of(const FrameFields& fields) {
  const auto* const object = fields.find("exception");
  if (object == nullptr || !object->is_object()) return {};
  const FrameFields thrown(*object);
  return ErrorText::of(thrown.text_or_number("type"), thrown.text_or_number("message"),
                       thrown.text_or_number("stack"));
}

/// The fields come from a handler's error path, which is seldom tested. The outcome counts whatever
/// they hold.
JobOutcome failure_of(const FrameFields& fields, bool retry) {
  const auto [code, detail] =
      failure_words(fields.text_or_number("code"), fields.text_or_number("detail"));
  if (!retry) return JobOutcome::fail(code, detail);
  const auto delay = fields.delay();
  return delay ? JobOutcome::retry_in(*delay, code, detail) : JobOutcome::retry(code, detail);
}

/// The work is done, so no fault of the result may fail the attempt.
JobOutcome success_of(const FrameFields& fields) {
  auto outcome = JobOutcome::done();
  if (const auto* const result = fields.find("result")) {
    return JobOutcome::done_with(result->is_string() ? result->get_ref<const std::string&>()
                                                     : std::string_view());
  }
  const auto code = fields.text_or_number("code");
  if (code == job_code::result_too_large || code == job_code::result_not_json ||
      code == receipt_written_code) {
    outcome.code = code;
  }
  return outcome;
}

Result<JobOutcome> outcome_of(FrameFields& fields) {
  const auto word = fields.text("outcome").value_or("");
  auto outcome = JobOutcome::done();
  if (word == "retry" || word == "fail") {
    outcome = failure_of(fields, word == "retry");
    outcome.error = error_text_of(fields);
  } else if (word == "snooze") {
    const auto delay = fields.delay();
    if (!delay) return JobOutcome::retry("bad_result", "snooze needs a number as its delay.");
    outcome = JobOutcome::snooze(*delay);
    if (fields.find("code") != nullptr) {
      auto reason = failure_of(fields, false);
      outcome.code = std::move(reason.code);
      outcome.detail = std::move(reason.detail);
    }
  } else if (word == "cancelled") {
    outcome = JobOutcome::cancelled();
  } else if (word == "done") {
    outcome = success_of(fields);
  } else {
    fields.refuse("outcome must be done, retry, fail, snooze or cancelled.");
  }
  if (!fields.fault().empty()) return invalid_value(fields.fault());
  return outcome;
}

std::optional<HandlerException> exception_of(const FrameFields& fields) {
  const auto* const object = fields.find("exception");
  if (object == nullptr || !object->is_object()) return std::nullopt;
  FrameFields thrown(*object);
  auto traceback = thrown.text("traceback").value_or("");
  if (traceback.size() > max_traceback_bytes)
    traceback.erase(0, traceback.size() - max_traceback_bytes);
  return HandlerException{clean_text(thrown.text("type").value_or(""), JobOutcome::detail_bytes),
                          std::move(traceback)};
}

Result<AttemptUpdate> update_of(FrameFields& fields) {
  AttemptUpdate update;
  if (const auto percent = fields.integer("percent")) {
    if (*percent < 0 || *percent > 100) fields.refuse("percent must be an integer from 0 to 100.");
    update.percent = static_cast<int>(*percent);
  }
  if (const auto note = fields.text("note"))
    update.note = clean_text(*note, AttemptUpdate::most_note_bytes);
  update.checkpoint = fields.text("checkpoint");
  if (update.checkpoint && update.checkpoint->size() > AttemptUpdate::most_checkpoint_bytes)
    fields.refuse("checkpoint exceeds 64 KiB. Keep large state in a table of your own.");
  if (const auto extension = fields.integer("extend_ms")) {
    if (*extension < 1) fields.refuse("extend_ms must be at least 1.");
    update.extend = std::min(milliseconds(*extension), JobPolicy::most_timeout);
  }
  if (!fields.fault().empty()) return invalid_value(fields.fault());
  return update;
}

/// Nearly all frames are this one, so it is recognised without building a document.
std::optional<AttemptId> plain_success(std::string_view text) {
  constexpr std::string_view head = R"({"type":"result","id":)";
  constexpr std::string_view tail = R"(,"outcome":"done"})";
  if (!text.starts_with(head)) return std::nullopt;
  AttemptId id = 0;
  const auto* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data() + head.size(), end, id);
  if (read.ec != std::errc() || std::string_view(read.ptr, end) != tail) return std::nullopt;
  return id;
}

void append_identity(std::string& out, const Task& task) {
  if (const auto& receipt = task.receipt) {
    fmt::format_to(std::back_inserter(out),
                   R"("receipt":{{"consumer":{},"source":{},"message_id":{},"content_hash":"{}"}})",
                   json_string(receipt->consumer), json_string(receipt->source),
                   json_string(receipt->message_id), receipt->content_hash);
    return;
  }
  if (const auto receipt = subscriber_receipt(task.job)) {
    fmt::format_to(std::back_inserter(out),
                   R"("job_receipt":{{"consumer":"{}","source":"{}","message_id":"{}"}},)",
                   receipt->consumer, receipt->source, receipt->message_id);
  }
  out.append(R"("job":)").append(json_string(task.job.job));
  out.append(R"(,"queue":)").append(json_string(task.job.queue));
  out.append(R"(,"delivery_id":")").append(task.job.id().value().to_string());
  out.append(R"(","dispatch_id":")").append(task.dispatch_id.value().to_string()).append("\"");
}

void append_store(std::string& out, const TaskStore& store) {
  out.append(R"(,"store":{"name":)").append(json_string(store.name));
  out.append(R"(,"schema":)").append(json_string(store.schema));
  out.append(R"(,"prefix":)").append(json_string(store.prefix)).append("}");
}

}  // namespace

HandlerFrame parse_frame(std::string_view text) {
  if (const auto done = plain_success(text)) return AttemptResult{*done, JobOutcome::done(), {}};
  auto object = json::parse(text, nullptr, false);
  if (object.is_discarded()) object = json::parse(without_broken_characters(text), nullptr, false);
  if (!object.is_object())
    return Malformed{"The frame is not a JSON object. Write one object on one line."};
  FrameFields fields(object);
  const auto type = fields.text("type").value_or("");
  if (type == "hello") return hello_of(fields);
  if (type == "stop") {
    const auto* const idle = fields.find("idle");
    return Stop{idle != nullptr && *idle == true};
  }
  if (type == "pong") return Pong{};
  if (type == "started" || type == "waiting") return starts_of(fields, type == "started");
  if (type != "result" && type != "update")
    return Malformed{
        "The frame's type must be hello, started, waiting, result, update, pong or stop."};
  const auto id = fields.integer("id");
  if (!id) return Malformed{fmt::format("The {} lacks the integer id of its run frame.", type)};
  if (type == "update") return Update{*id, update_of(fields)};
  return AttemptResult{*id, outcome_of(fields), exception_of(fields)};
}

Result<void> append_run(std::string& out, AttemptId id, const Task& task, bool keep_errors,
                        AttemptId place) {
  if (!task.event || !task.malformed.empty()) return invalid_value(task.malformed);
  if (first_invalid_utf8(task.checkpoint))
    return invalid_value("The checkpoint is not valid UTF-8, which JSON requires.");
  const auto record = task_line(task);
  if (!record) return record.error();
  out.append(R"({"type":"run","id":)").append(std::to_string(id)).append(",");
  append_identity(out, task);
  if (task.store) append_store(out, *task.store);
  out.append(R"(,"attempt":)").append(std::to_string(task.job.attempts + 1));
  out.append(R"(,"last_attempt":)").append(task.job.last_attempt() ? "true" : "false");
  out.append(R"(,"timeout_ms":)").append(std::to_string(task.until_timeout.count()));
  if (!task.checkpoint.empty())
    out.append(R"(,"checkpoint":)").append(json_string(task.checkpoint));
  if (place != 0) out.append(R"(,"place":)").append(std::to_string(place));
  if (task.receipt && task.event->headers.contains(share_pseudo_header))
    out.append(R"(,"share":true)");
  if (!keep_errors) out.append(R"(,"keep_errors":false)");
  out.append(R"(,"event":)").append(*record);
  out.back() = '}';  // replaces the record's newline
  out.push_back('\n');
  return {};
}

std::string ready_frame(std::size_t concurrency, const StdioOptions& options, const Hello& hello) {
  const auto* const stores = options.stores_share_database ? R"(,"stores":"one_database")"
                                                           : R"(,"stores":"many_databases")";
  return fmt::format(
      "{{\"type\":\"ready\",\"protocol\":{},\"concurrency\":{},"
      "\"features\":[\"starts\",\"queue_concurrency\"]{}{}{}}}\n",
      protocol_version, concurrency, options.needs_stores ? stores : "",
      hello.subscribes && options.declare_handlers ? R"(,"subscribers":true)" : "",
      hello.sets_on_failed && options.declare_handlers ? R"(,"on_failed":true)" : "");
}

std::string cancel_frame(AttemptId id) {
  return fmt::format("{{\"type\":\"cancel\",\"id\":{}}}\n", id);
}

std::string recall_frame(AttemptId id) {
  return fmt::format("{{\"type\":\"recall\",\"id\":{}}}\n", id);
}

std::string state_frame(AttemptId id, const Result<AttemptState>& state) {
  const auto fields =
      state ? fmt::format(R"("current":{},"cancel_requested":{},"timeout_ms":{})", state->current,
                          state->cancel_requested, state->until_timeout.count())
            : fmt::format(R"("error":{})", json_string(state.error().message));
  return fmt::format("{{\"type\":\"state\",\"id\":{},{}}}\n", id, fields);
}

std::string error_frame(std::string_view code, std::string_view message) {
  return fmt::format("{{\"type\":\"error\",\"code\":\"{}\",\"message\":{}}}\n", code,
                     json_string(message));
}

}  // namespace postrider::runner::stdio
