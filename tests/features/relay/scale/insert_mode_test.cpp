// The insert mode `direct`, the fillfactor, and jobs that are enqueued from SQL.
#include <string>

#include <gmock/gmock.h>

#include "features/relay/scale/deployment.hpp"

namespace postrider::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST(InsertMode, It_is_switched_under_a_running_relay_with_every_source_and_mark) {
  POSTRIDER_NEEDS_POSTGRES();
  for (const auto& [source, mark] : {std::pair{"auto", "cursor"}, {"wal", "row"}}) {
    Deployment site;
    site.set("SOURCE", source);
    site.set("MARK", mark);
    if (std::string(source) == "wal") site.run({"source", "create", "wal"});
    const auto relay = site.start_relay("lease_gained");
    for (const std::string mode : {"trigger", "direct", "trigger", "direct"}) {
      site.run({"insert-mode", mode});
      EXPECT_THAT(site.run({"insert-mode"}), HasSubstr(mode));
      site.write(100);
    }
    site.expect_delivered();
    stop_relay(*relay);
    EXPECT_EQ(site.sql("SELECT count(*) FROM outbox_events WHERE slot IS NULL"), "200");
    EXPECT_EQ(site.sql("SELECT max(seq) FROM outbox_events"), "400");
    EXPECT_THAT(site.shop().run({"doctor"}).out, Not(HasSubstr("trigger_")));
    site.run({"verify"});
  }
}

TEST(InsertMode, An_invalid_row_becomes_a_dead_letter_and_holds_up_no_other_aggregate) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.run({"insert-mode", "direct"});
  site.sql(R"(
    INSERT INTO outbox_events (
      type, aggregate_type, aggregate_id, aggregate_version, payload, payload_bytes, headers)
    VALUES ('', 'a', '1', NULL, '{}', NULL, NULL), (E'a\nb', 'a', '2', NULL, '{}', NULL, NULL),
      ('t', 'a', NULL, NULL, '{}', NULL, NULL), ('t', NULL, '4', NULL, '{}', NULL, NULL),
      ('t', NULL, NULL, 5, '{}', NULL, NULL), ('t', 'a', '6', NULL, '{}', 'x', NULL),
      ('t', 'a', '7', NULL, '{}', NULL, '[]'),
      ('t', 'a', repeat('8', 256), NULL, '{}', NULL, NULL))");
  site.write(3);

  (void)site.shop().run({"relay", "--drain"});

  EXPECT_EQ(site.arrived().size(), 3U);
  EXPECT_EQ(site.sql("SELECT count(*) FROM outbox_deliveries WHERE failure_code = 'undecodable'"),
            "8");
}

TEST(InsertMode, Our_own_writers_take_the_lock) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.run({"insert-mode", "direct"});
  const auto first = site.database().open_session();
  first->run("BEGIN; SELECT outbox_lock_aggregate(hashtext('order/1'))");
  const auto second =
      site.shop().start({"emit", "--type", "second", "--aggregate", "order/1", "--payload", "{}"});
  ASSERT_TRUE(site.will_be("EXISTS (SELECT FROM pg_locks WHERE NOT granted)"));
  first->run(
      "INSERT INTO outbox_events (type, aggregate_type, aggregate_id) "
      "VALUES ('first', 'order', '1'); COMMIT");
  EXPECT_EQ(second->finish().code, 0);
  EXPECT_EQ(site.sql("SELECT string_agg(type, ' ' ORDER BY seq) FROM outbox_events"),
            "first second");

  site.run({"relay"});
  site.run({"verify"});
}

TEST(Fillfactor, The_row_mark_writes_to_no_index_and_other_marks_get_full_pages) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  const std::string pages =
      "SELECT string_agg((ctid::text::point)[0]::text, ' ' ORDER BY seq) "
      "FROM outbox_events";
  site.write(500);
  const auto before = site.sql(pages);
  site.run({"relay", "--drain"});
  EXPECT_EQ(site.sql("SELECT count(routed_at) FROM outbox_events"), "500");
  EXPECT_EQ(site.sql(pages), before) << "every row stays on its page";

  site.run({"migrate", "--down-to", "0", "--yes"});
  site.set("MARK", "cursor");
  site.run({"migrate"});
  EXPECT_THAT(site.sql("SELECT reloptions FROM pg_class WHERE oid = 'outbox_events'::regclass"),
              HasSubstr("fillfactor=100"));
}

TEST(EnqueueFromSql, A_job_needs_no_relay_and_its_keys_prevent_duplicates) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  const std::string unique = "SELECT postrider_enqueue('mail', 'greet', '{}', unique_key => 'k')";
  const std::string with_id =
      "SELECT postrider_enqueue('mail', 'greet', '{}', max_attempts => 3, id => '" +
      std::string(32, '1') + "')";
  EXPECT_EQ(site.sql(unique), site.sql(unique));
  EXPECT_EQ(site.sql(with_id), site.sql(with_id));
  site.sql("BEGIN; SELECT postrider_enqueue('mail', 'greet', '{}'); ROLLBACK");
  EXPECT_EQ(site.database().open_session()->refusal("SELECT postrider_enqueue('A b', 'c', '')"),
            "22023");

  const auto worker = site.shop().start({"worker", "--queue", "mail", "--exec", "true"});

  EXPECT_TRUE(site.will_be("count(*) = 2 FROM outbox_deliveries WHERE status = 'completed'"));
  EXPECT_EQ(site.sql("SELECT count(*) FROM outbox_events"), "2");
  EXPECT_EQ(site.sql("SELECT count(*) FROM outbox_unrouted"), "0");
  EXPECT_EQ(site.sql("SELECT count(*) FROM outbox_deliveries WHERE retry_delays = '[1000,5000]'"),
            "1");
  site.run({"verify"});
}

}  // namespace
}  // namespace postrider::testing
