// What holds for all ids, texts, lists of delays and orders of completion.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <postrider/ids.hpp>

#include "base/base64.hpp"
#include "base/percent_encoding.hpp"
#include "base/timestamp_text.hpp"
#include "base/utf8.hpp"
#include "config/duration.hpp"
#include "connectors/common/server_url.hpp"
#include "core/failure/backoff.hpp"
#include "core/failure/verdict.hpp"
#include "core/relay/route_queue.hpp"
#include "store/common/headers_codec.hpp"
#include "store/mariadb/connection/mariadb_query.hpp"
#include "support/servers/mariadb_server.hpp"

namespace postrider::testing {
namespace {

std::int64_t any_in(std::int64_t least, std::int64_t most) {
  return *rc::gen::inRange(least, most + 1);
}

/// Half of them are what quoting has to defuse.
std::string hostile_bytes() {
  return *rc::gen::container<std::string>(rc::gen::oneOf(
      rc::gen::arbitrary<char>(), rc::gen::element('\'', '"', '\\', '%', '\0', '\n', '\x1a')));
}

struct SetClock final : Clock {
  [[nodiscard]] Timestamp wall() const override { return now; }
  [[nodiscard]] Instant steady() const override { return {}; }
  [[nodiscard]] std::optional<Timestamp> database_override() const override { return {}; }

  Timestamp now{std::chrono::days(20'000)};
};

RC_GTEST_PROP(Ids, ascend_as_text_and_parse_back_however_the_clock_moves, (std::uint64_t seed)) {
  SetClock clock;
  const auto random = seeded_random(seed);
  IdGenerator generator(clock, *random);
  std::string last;
  for (auto left = any_in(1, 50); left > 0; --left) {
    clock.now += milliseconds(any_in(-3, 3));
    for (auto burst = any_in(0, 500); burst > 0; --burst)  // enough to overflow the counter
      static_cast<void>(generator.next());
    const auto id = generator.next();
    RC_ASSERT(id.to_string() > last);
    last = id.to_string();
    RC_ASSERT(last[14] == '7');
    RC_ASSERT((Uuid::parse(last).value() == id));
  }
}

RC_GTEST_PROP(Quoting, base64_and_percent_encoding_return_every_byte, ()) {
  auto bytes = hostile_bytes();
  const auto is_letter = [](char c, std::size_t) { return c >= 'a' && c <= 'z'; };
  RC_ASSERT(decode_base64(encode_base64(bytes)).value() == bytes);
  std::erase(bytes, '\0');  // No URL may hold one.
  RC_ASSERT(broker::percent_decoded(percent_encoded(bytes, is_letter)).value() == bytes);
}

RC_GTEST_PROP(Quoting, headers_come_back_from_their_column_or_are_refused, ()) {
  auto value = hostile_bytes();
  if (any_in(0, 3) < 3) std::erase_if(value, [](char c) { return (c & 0x80) != 0; });
  const Headers headers{{"name", value}};
  const auto column = store::encode_headers(headers);
  RC_ASSERT(column.ok() == !first_invalid_utf8(value));
  if (column) RC_ASSERT((store::decode_headers(*column).value() == headers));
}

TEST(Quoting, MariaDB_reads_each_literal_as_the_bytes_that_it_was_made_of) {
  using store::mariadb::Quoting;
  if (!why_no_mariadb().empty()) GTEST_SKIP() << why_no_mariadb();
  MariadbSession server(shared_mariadb());
  const auto read = [&](const std::string& literal) {
    return server.run("SELECT replace(to_base64(" + literal + "), char(10), '')");
  };
  EXPECT_TRUE(rc::check([&] {
    const auto bytes = hostile_bytes();
    const auto text = bytes.substr(0, first_invalid_utf8(bytes).value_or(bytes.size()));
    for (const auto quoting : {Quoting::backslashes, Quoting::hexadecimal}) {
      RC_ASSERT(read(bytes_literal(bytes, quoting)) == encode_base64(bytes));
      RC_ASSERT(read(text_literal(text, quoting)) == encode_base64(text));
    }
  }));
}

RC_GTEST_PROP(Retries, each_delay_is_used_once_and_in_order_whatever_outages_come_between, ()) {
  std::vector<milliseconds> delays(static_cast<std::size_t>(any_in(0, 64)));
  std::ranges::generate(delays, [] { return milliseconds(any_in(1, 2'592'000'000)); });
  std::vector<milliseconds> waited;
  core::Verdict verdict;
  while (verdict.kind != core::Verdict::Kind::failed && waited.size() <= delays.size()) {
    for (auto outages = any_in(0, 2); outages > 0; --outages)
      verdict = core::judge(Outcome::unavailable("down", ""), true, verdict.attempts, delays);
    const auto failure =
        any_in(0, 1) == 0 ? Outcome::refused("no", "") : Outcome::unknown("no", "");
    verdict = core::judge(failure, false, verdict.attempts, delays);
    if (verdict.kind == core::Verdict::Kind::retry) waited.push_back(verdict.wait);
  }
  RC_ASSERT((waited == delays));
  RC_ASSERT(verdict.attempts == std::ssize(delays) + 1);
}

RC_GTEST_PROP(Retries, backoff_doubles_up_to_its_cap_with_at_most_half_as_jitter,
              (std::uint64_t seed)) {
  auto whole = any_in(1, 1000);
  const auto most = *rc::gen::element<std::int64_t>(3'600'000, any_in(whole, 3'600'000));
  const auto random = seeded_random(seed);
  core::Backoff backoff(milliseconds(whole), milliseconds(most), *random);
  for (int failures = 0; failures < 100; ++failures, whole = std::min(2 * whole, most)) {
    const auto wait = backoff.next().count();
    RC_ASSERT(wait >= whole / 2);
    RC_ASSERT(wait <= whole);
  }
}

RC_GTEST_PROP(Retries, a_delay_is_read_as_it_was_printed, ()) {
  const milliseconds delay(any_in(0, 3650) * *rc::gen::element(1, 1000, 60'000, 86'400'000));
  RC_ASSERT((config::parse_duration(config::duration_text(delay)) == delay));
}

RC_GTEST_PROP(Ordering, times_sort_as_their_texts_do, ()) {
  const auto any_time = [] { return Timestamp(std::chrono::microseconds(any_in(0, 1LL << 57))); };
  const auto one = any_time();
  const auto other = any_time();
  RC_ASSERT((one < other) == (timestamp_text(one) < timestamp_text(other)));
  RC_ASSERT((parse_timestamp(timestamp_text(one)) == one));
}

RC_GTEST_PROP(Ordering, a_lane_completes_in_order_whichever_attempt_ends_or_fails_first, ()) {
  const auto keys = *rc::gen::container<std::string>(rc::gen::element('a', 'b', 'c', 'd'));
  std::map<char, std::vector<core::ItemId>> pushed;
  std::map<char, std::vector<core::ItemId>> completed;
  core::RouteQueue queue;
  for (core::ItemId item = 0; item < keys.size(); ++item) {
    queue.push(item, keys.substr(item, 1));
    pushed[keys[item]].push_back(item);
  }
  std::vector<core::ItemId> in_flight;
  while (queue.has_ready() || !in_flight.empty()) {
    while (queue.has_ready())
      in_flight.push_back(queue.take_ready());
    const auto item = *rc::gen::elementOf(in_flight);
    std::erase(in_flight, item);
    if (any_in(0, 3) == 1) {
      queue.give_back({item});
    } else {
      completed[keys[item]].push_back(item);
      static_cast<void>(queue.finish(item, keys.substr(item, 1)));
    }
  }
  RC_ASSERT((completed == pushed));
}

}  // namespace
}  // namespace postrider::testing
