// The parts of WAL mode that need no server.
#include <gtest/gtest.h>

#include "store/postgres/wal/pgoutput.hpp"
#include "store/postgres/wal/wal_ledger.hpp"
#include "store/postgres/wal/wal_slot.hpp"

namespace postrider::store::postgres {
namespace {

using namespace std::string_literals;

std::string wire(std::uint64_t value, int bytes) {
  std::string text;
  while (bytes-- > 0)
    text += static_cast<char>(value >> (8 * bytes));
  return text;
}

std::string change(char kind, const std::string& body) {
  return 'w' + std::string(24, '\0') + kind + body;
}

/// Begin, relation and insert of one event in which every number is 7.
std::vector<std::string> one_insert(std::uint32_t payload_type = 25) {
  const std::vector<std::tuple<std::string, std::uint32_t, std::string>> columns = {
      {"seq", 20, wire(7, 8)},    {"id", 2950, std::string(16, 'i')},
      {"unknown", 25, "u"},       {"aggregate_type", 25, "order"},
      {"aggregate_id", 25, "1"},  {"aggregate_version", 20, wire(7, 8)},
      {"type", 25, "t"},          {"payload", payload_type, "p"},
      {"payload_bytes", 17, ""},  {"content_type", 25, "c"},
      {"headers", 25, "{}"},      {"slot", 21, wire(7, 2)},
      {"available_at", 1184, ""}, {"created_at", 1184, wire(7, 8)}};
  auto relation = wire(9, 4) + "shop\0app_outbox_events\0d"s + wire(columns.size(), 2);
  auto insert = wire(9, 4) + 'N' + wire(columns.size(), 2);
  for (const auto& [name, type, value] : columns) {
    relation += '\0' + name + '\0' + wire(type, 4) + wire(0, 4);
    insert += value.empty() ? "n" : 'b' + wire(value.size(), 4) + value;
  }
  return {change('B', std::string(16, '\0') + wire(7, 4)), change('R', relation),
          change('I', insert)};
}

PgoutputDecoder shop_decoder() {
  SchemaNames names;
  names.schema = "shop";
  names.prefix = "app_";
  return PgoutputDecoder(names);
}

TEST(Pgoutput, Reads_an_insert_and_refuses_every_message_that_is_cut_short) {
  auto decoder = shop_decoder();
  std::optional<WalRecord> last;
  for (const auto& message : one_insert()) {
    for (std::size_t size = 0; size < message.size(); ++size)
      EXPECT_FALSE(PgoutputDecoder(decoder).decode(message.substr(0, size)).ok()) << size;
    last = decoder.decode(message).value();
  }
  const auto& insert = std::get<WalInsert>(last.value());
  EXPECT_EQ(insert.xid, 7U);
  EXPECT_EQ(insert.columns.slot, 7);
  EXPECT_EQ(insert.columns.event->aggregate_version, 7);
  EXPECT_EQ(insert.columns.event->payload, "p");
}

TEST(Pgoutput, Refuses_a_column_of_another_type) {
  constexpr std::uint32_t jsonb = 3802;
  EXPECT_FALSE(shop_decoder().decode(one_insert(jsonb)[1]).ok());
}

TEST(Pgoutput, A_keepalive_is_a_boundary_only_between_transactions) {
  auto decoder = shop_decoder();
  const auto keepalive = 'k' + wire(40, 8) + std::string(9, '\0');
  EXPECT_EQ(std::get<WalBoundary>(decoder.decode(keepalive)->value()).lsn, 40);
  ASSERT_TRUE(decoder.decode(one_insert()[0]).ok());
  EXPECT_FALSE(decoder.decode(keepalive)->has_value());
  const auto commit = change('C', '\0' + wire(50, 8) + wire(60, 8) + wire(0, 8));
  EXPECT_EQ(std::get<WalBoundary>(decoder.decode(commit)->value()).lsn, 60);
}

TEST(WalLedger, G22_nothing_is_confirmed_beyond_a_transaction_with_an_unsettled_event) {
  WalLedger ledger;
  for (std::int64_t seq = 1; seq <= 4; ++seq) {
    ledger.hand_out(Seq(seq), Partition(0));
    ledger.pass(Seq(seq));
    if (seq % 2 == 0) ledger.pass(WalBoundary{seq * 100});
  }
  for (const auto& [seq, lsn] : {std::pair{4, 0}, {1, 0}, {2, 200}, {3, 400}}) {
    ledger.settle(Seq(seq));
    EXPECT_EQ(ledger.confirmable(), lsn);
  }
}

TEST(WalSlot, G23_a_slot_is_sound_only_on_its_server_and_between_the_recorded_positions) {
  const auto code = [](std::int32_t timeline, Lsn confirmed) {
    WalState state;
    state.server = {"system", timeline};
    state.published = true;
    state.record = {{"system", 1}, 100, 200};
    state.slot = {false, "reserved", confirmed, 1};
    return slot_fault(state).value_or(Finding{}).code;
  };
  EXPECT_EQ(code(1, 99), "slot_moved");
  EXPECT_EQ(code(1, 100), "");
  EXPECT_EQ(code(1, 200), "");
  EXPECT_EQ(code(1, 201), "slot_moved");
  EXPECT_EQ(code(2, 200), "slot_unknown");
}

}  // namespace
}  // namespace postrider::store::postgres
