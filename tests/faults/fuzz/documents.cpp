#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <string>
#include <tuple>

#include <postrider/codec.hpp>

#include "admin/http.hpp"
#include "admin/token.hpp"
#include "base/base64.hpp"
#include "base/http_url.hpp"
#include "base/timestamp_text.hpp"
#include "base/utf8.hpp"
#include "checker/checker.hpp"
#include "checker/json_lines.hpp"
#include "cli/given.hpp"
#include "config/declared_sagas.hpp"
#include "config/duration.hpp"
#include "config/load.hpp"
#include "config/time_text.hpp"
#include "connectors/amqp/amqp_url.hpp"
#include "connectors/common/server_url.hpp"
#include "connectors/http/http_addresses.hpp"
#include "connectors/http/http_statuses.hpp"
#include "faults/fuzz/targets.hpp"
#include "runtime/replay/event_record.hpp"
#include "schedule/cron.hpp"
#include "store/common/durations_codec.hpp"
#include "store/common/headers_codec.hpp"
#include "store/common/hooks_codec.hpp"
#include "store/common/strings_codec.hpp"
#include "store/mariadb/connection/mariadb_url.hpp"
#include "store/mariadb/outbox/mariadb_read_mark.hpp"
#include "store/postgres/outbox/postgres_read_mark.hpp"
#include "values/event_template.hpp"
#include "values/saga_json.hpp"

namespace postrider::fuzz {
namespace {

/// The path of a file in memory that holds `content` until the next call.
std::string as_file(std::string_view content) {
  static const int file = memfd_create("input", MFD_CLOEXEC);
  POSTRIDER_ASSERT(ftruncate(file, 0) == 0);
  POSTRIDER_ASSERT(pwrite(file, content.data(), content.size(), 0) == std::ssize(content));
  return "/proc/self/fd/" + std::to_string(file);
}

void configuration(std::string_view input) {
  if (input.find("${file:") != std::string_view::npos) return;  // It could name a terminal.
  config::LoadRequest request;
  request.path = as_file(input);
  request.environment = [](std::string_view name) {
    return name == "SECRET" ? std::optional<std::string>("hunter2") : std::nullopt;
  };
  for (const auto& problem : config::load(request).problems)
    POSTRIDER_ASSERT(!problem.message.empty());
}

void declared_sagas(std::string_view input) {
  std::ignore = config::load_sagas(as_file(input));
}

void cron(std::string_view input) {
  const auto parsed = schedule::Cron::parse(input);
  if (!parsed) return;
  constexpr schedule::LocalMinute from{std::chrono::days(20'000)};
  if (const auto next = parsed->first_from(from))
    POSTRIDER_ASSERT(*next >= from && parsed->matches(*next));
}

void event_template(std::string_view input) {
  const auto parsed = EventTemplate::parse("topic", take_line(input));
  if (!parsed) return;
  Event event;
  event.type = take_line(input);
  event.headers["tenant"] = take_line(input);
  if (!input.empty()) event.aggregate = Aggregate{"order", std::string(input)};
  if (parsed->render(event)) POSTRIDER_ASSERT(parsed->has_parts(event));
}

void codec(std::string_view input) {
  expect_round_trip(
      input, [](std::string_view text) { return json_codec().decode(text); },
      [](const FieldValue& value) { return json_codec().encode(value).value(); });
}

void event_record(std::string_view input) {
  if (const auto event = runtime::parse_event_record(input)) std::ignore = check(*event);
}

void cli_filters(std::string_view input) {
  const std::string word(input);
  std::ignore = cli::aggregate_of(word);
  std::ignore = cli::id_of(word, "an event");
  std::ignore = cli::duration_of(word, "--since");
  std::ignore = config::parse_time(input);
  expect_round_trip(input, config::parse_duration, config::duration_text);
}

void urls(std::string_view input) {
  const std::string url(input);
  std::ignore = amqp::parse_hosts(url);
  std::ignore = store::mariadb::parse_hosts(url);
  std::ignore = broker::parse_server_url(input, 1);
  std::ignore = admin::percent_decoded(input);
  if (const auto parsed = parse_http_url(input)) {
    POSTRIDER_ASSERT(!first_control(parsed->authority() + parsed->target));
  }
}

void access_rules(std::string_view input) {
  std::ignore = http::AddressRange::parse(input);
  std::ignore = http::StatusTable::make(std::array{std::string(input)});
  std::ignore = admin::parse_listen_address(input);
  expect_round_trip(input, admin::parse_token_entry,
                    [](const auto& entry) { return to_string(entry); });
}

void encodings(std::string_view input) {
  expect_round_trip(input, runtime::decode_base64, encode_base64);
  expect_round_trip(input, parse_timestamp, timestamp_text);
  const auto clean = clean_text(input, input.size() / 2);
  POSTRIDER_ASSERT(clean.size() <= input.size() / 2);
  POSTRIDER_ASSERT(!first_invalid_utf8(clean) && !first_control(clean));
}

void json_columns(std::string_view input) {
  expect_round_trip(input, store::decode_durations, store::encode_durations);
  expect_round_trip(input, store::decode_strings, store::encode_strings);
  std::ignore = store::decode_headers(input);
  std::ignore = store::decode_hooks(input);
}

void saga_columns(std::string_view input) {
  std::ignore = decode_progress(input);
  std::ignore = decode_graph(input);
}

void read_marks(std::string_view input) {
  const ReadMark mark{std::string(input)};
  expect_round_trip(mark, store::postgres::decode_mark, store::postgres::encode_mark);
  expect_round_trip(mark, store::mariadb::decode_mark, store::mariadb::encode_mark);
  std::ignore = store::postgres::parse_snapshot(input);
}

void history(std::string_view input) {
  checker::Checker checks([](const checker::Rule&, const std::string&) {});
  while (!input.empty()) {
    const auto line = take_line(input);
    if (const auto record = checker::parse_line(line)) checks.see(*record);
    if (input.empty()) expect_round_trip(line, checker::parse_line, checker::to_line);
  }
}

}  // namespace

Targets document_targets() {
  return {
      {"access_rules", access_rules},
      {"cli_filters", cli_filters},
      {"codec", codec},
      {"configuration", configuration},
      {"cron", cron},
      {"declared_sagas", declared_sagas},
      {"encodings", encodings},
      {"event_record", event_record},
      {"event_template", event_template},
      {"history", history},
      {"json_columns", json_columns},
      {"read_marks", read_marks},
      {"saga_columns", saga_columns},
      {"urls", urls},
  };
}

}  // namespace postrider::fuzz
