#include "cli/given_event.hpp"

#include <fstream>
#include <iostream>
#include <sstream>

#include <fmt/format.h>

#include "base/try.hpp"
#include "cli/given.hpp"
#include "cli/input_lines.hpp"
#include "config/duration.hpp"
#include "config/time_text.hpp"
#include "values/json_check.hpp"

namespace postrider::cli {
namespace {

constexpr milliseconds longest_delay = std::chrono::hours(24 * 3650);

Result<Headers> headers_of(const std::vector<std::string>& given) {
  Headers headers;
  for (const auto& header : given) {
    const auto equals = header.find('=');
    if (equals == std::string::npos) {
      return bad_input("a --header has no '='. Write NAME=VALUE.");
    }
    if (!headers.emplace(header.substr(0, equals), header.substr(equals + 1)).second) {
      return bad_input(
          fmt::format("header {} is given twice. Remove one.", header.substr(0, equals)));
    }
  }
  return headers;
}

// One byte more than the limit is enough to know that it is too much.
Result<std::string> read_all(std::istream& stream, const std::string& name) {
  const auto max_bytes = EventLimits{}.payload_bytes;
  std::string content(max_bytes + 1, '\0');
  stream.read(content.data(), static_cast<std::streamsize>(content.size()));
  content.resize(static_cast<std::size_t>(stream.gcount()));
  if (stream.bad() || (stream.fail() && !stream.eof())) {
    return Error{ErrorCode::storage_failed, Disposition::reject,
                 name + " cannot be read. Check its path and permissions.", "cli", ""};
  }
  if (content.size() > max_bytes) return too_large(name);
  return content;
}

}  // namespace

Error too_large(std::string_view what) {
  return {ErrorCode::limit_exceeded, Disposition::reject,
          fmt::format("{} exceeds this command's limit of {} bytes. Store the content elsewhere "
                      "and send a reference to it.",
                      what, EventLimits{}.payload_bytes),
          "cli", ""};
}

std::unique_ptr<std::istream> input_of(const std::string& given) {
  if (given == "-") return std::make_unique<std::istream>(std::cin.rdbuf());
  if (!given.starts_with('@')) return std::make_unique<std::istringstream>(given);
  return std::make_unique<std::ifstream>(given.substr(1), std::ios::binary);
}

Result<std::string> payload_of(const std::string& given) {
  if (given != "-" && !given.starts_with('@')) return given;
  return read_all(*input_of(given), given == "-" ? "standard input" : given.substr(1));
}

Result<void> validate_payload(std::string_view what, NewEvent& event) {
  if (!declares_json(event.content_type)) return {};
  event.payload = std::string(without_byte_order_mark(event.payload));
  auto checked = check_json(what, event.payload);
  if (checked) return checked;
  auto error = std::move(checked).error();
  error.message += " A payload that is not JSON needs another content type, such as text/plain.";
  return error;
}

Result<DueTime> due_of(const std::optional<std::string>& at,
                       const std::optional<std::string>& delay) {
  DueTime due;
  if (delay) {
    const auto wait = config::parse_duration(*delay);
    if (!wait || *wait > longest_delay) {
      return bad_input(fmt::format("--delay is not a duration of up to 3650d. Write it like {}.",
                                   config::duration_examples));
    }
    due.in = *wait;
  }
  if (at) {
    due.at = config::parse_time(*at);
    if (!due.at) {
      return bad_input(fmt::format("--available-at is not a time. Write {}.", config::time_advice));
    }
  }
  return due;
}

Result<NewEvent> event_of(const EventOptions& options) {
  NewEvent event;
  event.type = options.type;
  event.content_type = options.content_type;
  event.aggregate_version = options.aggregate_version;
  if (!options.aggregate.empty()) {
    event.aggregate = POSTRIDER_TRY(aggregate_of(options.aggregate));
  }
  if (!options.id.empty()) {
    const auto id = Uuid::parse(options.id);
    if (!id) return bad_input("--id is not a UUID. Omit it to generate one.");
    event.id = EventId(*id);
  }
  const auto due = POSTRIDER_TRY(due_of(options.available_at, options.delay));
  event.available_at = due.at;
  if (options.delay) event.available_at = system_clock().wall() + due.in;
  event.headers = POSTRIDER_TRY(headers_of(options.headers));
  event.payload = POSTRIDER_TRY(payload_of(options.payload));
  POSTRIDER_TRY(check(event));
  if (!options.payload.empty()) POSTRIDER_TRY(validate_payload("--payload", event));
  return event;
}

}  // namespace postrider::cli
