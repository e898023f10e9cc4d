// mark = "delete".
#include <gmock/gmock.h>

#include "features/relay/scale/deployment.hpp"

namespace postrider::testing {
namespace {

std::string types_left(Deployment& site) {
  return site.sql("SELECT string_agg(type, ' ' ORDER BY seq) FROM outbox_events");
}

TEST(DeleteMark, Delivered_events_go_from_every_source_and_a_late_commit_among_them_is_delivered) {
  POSTRIDER_NEEDS_POSTGRES();
  for (const std::string source : {"poll", "wal"}) {
    Deployment site;
    site.set("MARK", "delete");
    site.set("SOURCE", source);
    site.run({"source", "create", "wal"});
    const auto late = site.database().open_session();
    site.write(10);
    late->run(
        "BEGIN; INSERT INTO outbox_events (aggregate_type, aggregate_id, type) "
        "VALUES ('order', 'late', 'order.late')");
    site.write(10);
    const auto relay = site.start_relay(source == "wal" ? "wal_streaming" : "lease_gained");
    ASSERT_TRUE(site.all_settle());

    late->run("COMMIT");

    ASSERT_TRUE(site.all_settle());
    EXPECT_EQ(types_left(site), "");
    EXPECT_EQ(site.arrived().size(), 21U);
  }
}

TEST(DeleteMark, An_event_goes_with_the_last_of_its_open_deliveries) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.set("MARK", "delete");
  site.set_routes(
      "[[routes]]\nname = 'a'\nto = 'file:a'\n[[routes]]\nname = 'b'\nto = 'file:b'\n"
      "[[routes]]\nname = 'c'\nto = 'file:events.jsonl'\n");
  site.run({"route", "pause", "b"});
  site.run({"route", "pause", "c"});
  site.write(1);
  for (const std::string route : {"b", "c"}) {
    site.run({"relay"});
    EXPECT_EQ(site.sql("SELECT count(routed_at) FROM outbox_events"), "1");
    site.run({"route", "resume", route});
  }
  site.run({"relay"});
  EXPECT_EQ(types_left(site), "");
  EXPECT_EQ(site.arrived().size(), 1U);
}

TEST(DeleteMark, Dead_letters_jobs_and_held_events_stay_and_a_held_one_goes_once_it_is_routed) {
  POSTRIDER_NEEDS_POSTGRES();
  Deployment site;
  site.set("MARK", "delete");
  site.set_routes(
      "[[routes]]\nname = 'all'\nevents = ['sent', 'dead']\nto = 'file:a'\n"
      "[[routes]]\nname = 'work'\nevents = ['job']\njob = 'mail'\nqueue = 'mail'\n");
  site.run({"insert-mode", "direct"});  // The trigger would refuse the first event.
  site.sql(R"(INSERT INTO outbox_events (type, headers)
              VALUES ('dead', '{"a":1e999}'), ('sent', NULL), ('job', NULL), ('held', NULL))");
  site.run({"relay"});
  EXPECT_EQ(types_left(site), "dead job held");

  site.set_routes("[[routes]]\nname = 'all'\nto = 'file:a'\n");
  site.run({"relay"});
  EXPECT_EQ(types_left(site), "dead job");

  site.set_routes("[[routes]]\nname = 'all'\nto = 'file:a'\nrecord = 'all'\n");
  EXPECT_THAT(site.shop().run({"relay"}).err, ::testing::HasSubstr("would delete"));
  site.set_routes("[retention]\narchive_file = 'b'\n[[routes]]\nname = 'all'\nto = 'file:a'\n");
  EXPECT_THAT(site.shop().run({"relay"}).err, ::testing::HasSubstr("before they reach"));
}

}  // namespace
}  // namespace postrider::testing
