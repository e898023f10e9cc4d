// Outages, changed routes, large events and long backlogs.

#include "conformance/job_store_builders.hpp"

namespace postrider::testing {
namespace {

using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

TEST_P(JobStoreConformance, Cutoffs_spare_silent_workers_and_their_overdue_attempts) {
  const auto id = plant();
  take_one();
  const auto dispatched_at = now();
  clock_.advance(2 * dead_after);
  const auto lost_with = [&](const LostCutoffs& cutoffs) {
    return value_of(jobs_->lost({dead_after, 10, now(), cutoffs}, soon()));
  };

  const auto nothing = lost_with({});
  EXPECT_EQ(nothing.at, now());
  EXPECT_THAT(nothing.died, IsEmpty());
  EXPECT_THAT(nothing.attempts, IsEmpty());
  EXPECT_THAT(lost_with({{}, now(), dispatched_at + seconds(1)}).attempts, IsEmpty());
  EXPECT_THAT(ids_of(lost_with({{}, now(), dispatched_at})), ElementsAre(id));
  EXPECT_THAT(lost_with({dispatched_at, {}, {}}).died, SizeIs(1));
}

TEST_P(JobStoreConformance, Jobs_of_a_route_that_lost_its_broker_move_to_the_database) {
  const auto ids = plant_many(3, over_broker());
  plant(over_broker("other"));
  const auto sent = value_of(jobs_->hand_out({{"broker"}, 2, now()}, soon())).tasks;
  ASSERT_THAT(sent, SizeIs(2));
  value_of(jobs_->start({start_worker(), ids[0], sent[0].dispatch_id, "send", now()}, soon()));
  const RerouteRequest request{"broker", "mail", JobTransport::database, 10, now()};

  EXPECT_EQ(value_of(jobs_->reroute(request, soon())), 2U);

  EXPECT_EQ(value_of(jobs_->reroute(request, soon())), 0U);
  EXPECT_EQ(row(ids[1]).attempts, 0);
  EXPECT_EQ(row(ids[1]).deaths, 0);
  EXPECT_THAT(ids_of(take()), ElementsAre(ids[1], ids[2]));
  EXPECT_EQ(record(completed(sent[0])), RecordAnswer::recorded) << "what runs goes on";
}

TEST_P(JobStoreConformance, Jobs_move_to_a_new_broker_once_no_worker_takes_their_queue) {
  const auto id = plant();
  const auto worker = start_worker();
  const RerouteRequest request{"mailing", "mail", JobTransport::broker, 10, now()};
  EXPECT_EQ(value_of(jobs_->reroute(request, soon())), 0U);

  beat(worker, {}, WorkerState::stopped);

  EXPECT_EQ(value_of(jobs_->reroute(request, soon())), 1U);
  EXPECT_THAT(ids_of(value_of(jobs_->hand_out({{"mailing"}, 5, now()}, soon()))), ElementsAre(id));
}

TEST_P(JobStoreConformance, A_batch_ends_with_the_job_that_reaches_the_byte_limit) {
  plant_many(3);  // of 2 bytes each
  plant_many(3, over_broker());
  auto request = take_request();
  request.max_bytes = 3;
  const auto taken = take(request);
  const auto sent = value_of(jobs_->hand_out({{"broker"}, 5, now(), 1}, soon()));

  EXPECT_THAT(taken.tasks, SizeIs(2));
  EXPECT_TRUE(taken.more);
  EXPECT_THAT(sent.tasks, SizeIs(1));
  EXPECT_TRUE(sent.more);
}

// Long enough for a store to remember it; see src/store/common/finders/serial_backlog.hpp.
TEST_P(JobStoreConformance, A_long_backlog_of_one_key_keeps_its_order_and_hides_nothing) {
  for (const bool brokered : {false, true}) {
    const auto transport = brokered ? over_broker() : with({});
    const auto fetch = [&] {
      clock_.advance(milliseconds(50));
      return brokered ? value_of(jobs_->hand_out({{"broker"}, 5, now()}, soon())) : take();
    };
    const auto backlog = plant_many(100, with({serial(brokered ? "b" : "a"), transport}));
    clock_.advance(seconds(2));
    for (std::size_t i = 0; i < 3; ++i) {
      const auto first = fetch();
      ASSERT_THAT(ids_of(first), ElementsAre(backlog[i]));
      const auto other = plant(transport);
      EXPECT_THAT(ids_of(fetch()), ElementsAre(other));
      record(completed(first.tasks[0]));
    }
    record(retried(fetch().tasks.at(0), seconds(1)));
    EXPECT_THAT(fetch().tasks, IsEmpty());
    clock_.advance(seconds(1));
    EXPECT_THAT(ids_of(fetch()), ElementsAre(backlog[3]));

    const auto late = plant(with({transport, delayed(-std::chrono::hours(1))}));
    clock_.advance(seconds(2));
    auto found = ids_of(fetch());
    if (found.empty()) found = ids_of(fetch());
    EXPECT_THAT(found, ElementsAre(late)) << "a job that is committed into the backlog is found";
  }
}

}  // namespace
}  // namespace postrider::testing
