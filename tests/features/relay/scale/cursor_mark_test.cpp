// mark = "cursor". The store's conformance suite runs with it too; here is what is its own.
#include <algorithm>

#include <gmock/gmock.h>

#include "features/relay/scale/deployment.hpp"

namespace postrider::testing {
namespace {

class CursorDeployment : public Deployment {
 public:
  CursorDeployment() { set("MARK", "cursor"); }

  void relay_new_events(int events) {
    write(events, events);
    run({"relay"});
  }
  /// Every number in a range, once per range that holds it.
  std::string covered() {
    return sql(
        "SELECT string_agg(n::text, ' ' ORDER BY n) "
        "FROM outbox_routed_ranges, generate_series(first_seq, last_seq) AS n");
  }
  void forget_positions() {
    sql("UPDATE outbox_partitions SET position = NULL, in_flight = NULL, server_identity = NULL");
  }
};

TEST(CursorMark, A_drain_changes_no_event_and_writes_few_ranges) {
  POSTRIDER_NEEDS_POSTGRES();
  CursorDeployment site;
  site.write(3000, 3000);
  site.run({"relay", "--drain"});
  site.expect_delivered();
  EXPECT_EQ(site.sql("SELECT count(*) FROM outbox_events WHERE xmax <> 0 OR xmin <> xid::xid"),
            "0");
  EXPECT_LT(std::stoi(site.sql("SELECT count(*) FROM outbox_routed_ranges")), 30);
  EXPECT_EQ(site.sql("SELECT count(sent_at) FROM outbox"), "3000");
  site.run({"verify"});
}

TEST(CursorMark, No_range_covers_a_late_commit_from_any_source) {
  POSTRIDER_NEEDS_POSTGRES();
  for (const std::string source : {"poll", "wal"}) {
    CursorDeployment site;
    site.set("SOURCE", source);
    site.run({"source", "create", "wal"});
    const auto late = site.database().open_session();
    site.write(2);
    late->run("BEGIN; " + insert_events(1, 1));
    site.write(2);
    const auto relay = site.start_relay(source == "wal" ? "wal_streaming" : "lease_gained");
    ASSERT_TRUE(site.all_settle());
    EXPECT_EQ(site.covered(), "1 2 4 5");

    late->run("COMMIT");

    site.expect_delivered();
    EXPECT_EQ(site.covered(), "1 2 3 4 5");
  }
}

TEST(CursorMark, Marks_change_on_a_live_table_and_nothing_is_repeated_even_without_positions) {
  POSTRIDER_NEEDS_POSTGRES();
  CursorDeployment site;
  for (const auto* mark : {"row", "cursor", "delete", "cursor", "row"}) {
    site.set("MARK", mark);
    site.forget_positions();
    site.relay_new_events(2);
  }
  EXPECT_EQ(site.arrived().size(), 10U);
  EXPECT_EQ(site.covered(), "3 4 7 8");
}

TEST(CursorMark, Deleted_events_leave_their_ranges_so_that_a_number_may_be_used_again) {
  POSTRIDER_NEEDS_POSTGRES();
  CursorDeployment site;
  site.relay_new_events(6);
  site.relay_new_events(3);
  site.sql("DELETE FROM outbox_events WHERE seq IN (1, 3, 4, 6, 7)");
  EXPECT_EQ(site.covered(), "2 5 8 9");

  site.sql(
      "TRUNCATE outbox_events, outbox_deliveries CASCADE; ALTER SEQUENCE "
      "outbox_events_seq RESTART");
  site.forget_positions();
  site.relay_new_events(9);
  EXPECT_EQ(site.arrived().size(), 18U);
}

TEST(CursorMark, Two_deletes_at_once_both_cut_the_same_range) {
  POSTRIDER_NEEDS_POSTGRES();
  CursorDeployment site;
  site.relay_new_events(5);
  const auto first = site.database().open_session();
  const auto second = site.database().open_session();
  first->run("BEGIN; DELETE FROM outbox_events WHERE seq = 2");
  second->send("DELETE FROM outbox_events WHERE seq = 4");
  ASSERT_TRUE(site.will_be("true FROM pg_locks WHERE NOT granted"));
  first->run("COMMIT");
  second->finish();
  EXPECT_EQ(site.covered(), "1 3 5");
}

TEST(CursorMark, Erasure_and_the_archive_take_routed_events_only) {
  POSTRIDER_NEEDS_POSTGRES();
  CursorDeployment site;
  site.relay_new_events(3);
  site.write(1);
  (void)site.shop().run({"erase", "--aggregate", "order/1", "--reason", "asked", "--yes"});
  EXPECT_EQ(site.sql("SELECT array_agg(seq) FROM outbox_events WHERE payload IS NULL"), "{1}");

  site.set_routes("[retention]\narchive_file = 'archive.jsonl'\n");
  site.run({"purge", "--older-than", "1ms", "--events"});
  EXPECT_EQ(std::ranges::count(site.shop().read("archive.jsonl"), '\n'), 3);
  EXPECT_EQ(site.sql("SELECT array_agg(seq) FROM outbox_events"), "{4}");
  EXPECT_EQ(site.covered(), "");
}

TEST(CursorMark, Verify_finds_an_event_that_was_passed_over) {
  POSTRIDER_NEEDS_POSTGRES();
  CursorDeployment site;
  site.relay_new_events(1);
  site.sql("DELETE FROM outbox_routed_ranges");
  EXPECT_THAT(site.shop().run({"verify"}).out, ::testing::HasSubstr("event_passed_over"));
}

}  // namespace
}  // namespace postrider::testing
