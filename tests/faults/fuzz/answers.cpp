#include <nats/nats.h>

#include <array>
#include <string>
#include <tuple>

#include <postrider/webhook.hpp>

#include "base/utf8.hpp"
#include "connectors/common/task_message.hpp"
#include "connectors/http/http_answer.hpp"
#include "connectors/nats/jetstream_reply.hpp"
#include "connectors/telegram/telegram_answer.hpp"
#include "faults/fuzz/targets.hpp"
#include "runner/exec/result_line.hpp"
#include "runner/process/frames.hpp"
#include "store/postgres/wal/pgoutput.hpp"

namespace postrider::fuzz {
namespace {

/// The detail of an outcome goes into rows and logs.
void expect_storable(const Outcome& outcome) {
  POSTRIDER_ASSERT(outcome.detail.size() <= Outcome::detail_bytes);
  POSTRIDER_ASSERT(!first_invalid_utf8(outcome.detail) && !first_control(outcome.detail));
  POSTRIDER_ASSERT(outcome.after >= milliseconds(0));
}

void http_answer(std::string_view input) {
  constexpr milliseconds most = std::chrono::hours(1);
  http::Answer answer;
  while (!input.empty())
    std::ignore = answer.take_header(take_line(input));
  const auto pause = http::asked_pause(answer, now, most).value_or(most);
  POSTRIDER_ASSERT(pause >= milliseconds(0) && pause <= most);
}

void telegram_answer(std::string_view input) {
  const std::array<std::string, 1> dead_chat_errors{"chat not found"};
  for (const int status : {200, 400, 403, 429}) {
    const auto verdict = telegram::judge_answer(status, input, std::nullopt, dead_chat_errors);
    expect_storable(verdict.outcome);
    POSTRIDER_ASSERT(verdict.outcome.after <= telegram::longest_pause);
  }
}

void jetstream_answer(std::string_view input) {
  static const auto opened = nats_Open(-1);  // In the product, the first connection does this.
  POSTRIDER_ASSERT(opened == NATS_OK);
  const nats::Packet reply("inbox", "", input);
  expect_storable(nats::outcome_of_ack(reply, "orders"));
  std::ignore = nats::consumer_state_of(reply);
}

/// One message per line, because the decoder keeps state between them.
void pgoutput_answer(std::string_view input) {
  store::postgres::PgoutputDecoder decoder(SchemaNames{"shop", ""});
  while (!input.empty()) {
    if (!decoder.decode(take_line(input))) return;
  }
}

void webhook_headers(std::string_view input) {
  static const auto keys = WebhookKeys::parse(std::array{"whsec_" + std::string(32, 'A')}).value();
  const WebhookHeaders headers{std::string(take_line(input)), std::string(take_line(input)),
                               std::string(take_line(input))};
  std::ignore = WebhookKeys::parse(std::array{headers.id});
  // The corpus holds one genuine request. Nothing else may pass.
  if (keys.verify(headers, input, now)) POSTRIDER_ASSERT(headers.id == "msg_1" && input == "{}");
}

void frames(std::string_view input) {
  const auto encode = [](const auto& frame) {
    runner::FrameBuffer buffer(runner::most_frame_bytes_to_child);
    buffer.add(runner::encode(frame));
    return buffer.next().value();
  };
  expect_round_trip(input, runner::decode_to_child, encode);
  expect_round_trip(input, runner::decode_from_child, encode);

  runner::FrameBuffer buffer(runner::most_frame_bytes_from_child);
  buffer.add(input);
  while (const auto body = buffer.next())
    POSTRIDER_ASSERT(body->size() < input.size());
}

void result_line(std::string_view input) {
  std::ignore = runner::parse_result_line(input);
}

void task_message(std::string_view input) {
  const auto type = take_line(input);
  std::ignore = tasks::read_task(type, input);
}

}  // namespace

Targets answer_targets() {
  return {
      {"frames", frames},
      {"http_answer", http_answer},
      {"jetstream_answer", jetstream_answer},
      {"pgoutput_answer", pgoutput_answer},
      {"result_line", result_line},
      {"task_message", task_message},
      {"telegram_answer", telegram_answer},
      {"webhook_headers", webhook_headers},
  };
}

}  // namespace postrider::fuzz
