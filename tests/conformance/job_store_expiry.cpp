// Jobs that have not started by their expiry time.

#include <vector>

#include "conformance/job_store_builders.hpp"

namespace postrider::testing {
namespace {

using std::chrono::hours;
using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;

JobChange expiring(Timestamp at) {
  return [at](NewDelivery& job) { job.job->expires_at = at; };
}

JobUpdate expiry_of(const DeliveryId& id) {
  JobUpdate update;
  update.delivery_id = id;
  update.status = DeliveryStatus::cancelled;
  update.failure_code = job_code::expired;
  update.failure_detail = "too late";
  update.ends_waiting_job = true;
  return update;
}

std::vector<DeliveryId> expired_in(const LostBatch& batch) {
  std::vector<DeliveryId> ids;
  ids.reserve(batch.expired.size());
  for (const auto& job : batch.expired)
    ids.push_back(job.delivery_id);
  return ids;
}

TEST_P(JobStoreConformance, G32_a_fetch_marks_a_job_from_its_expiry_time_on) {
  for (const auto& kind : {with({}), serial("a", 5), over_broker()}) {
    const auto expired = plant(with({kind, expiring(now() + seconds(5))}));
    plant(with({kind, expiring(now() + seconds(5) + milliseconds(1))}));
    plant(kind);
    clock_.advance(seconds(5));

    auto tasks = take().tasks;
    if (tasks.empty()) tasks = value_of(jobs_->hand_out({{"broker"}, 5, now()}, soon())).tasks;

    ASSERT_THAT(tasks, SizeIs(3));
    for (const auto& task : tasks)
      EXPECT_EQ(task.expired, task.job.delivery_id == expired);
  }
}

TEST_P(JobStoreConformance, A_job_that_expires_in_a_broker_is_marked_when_a_worker_starts_it) {
  const auto id = plant(with({over_broker(), expiring(now() + seconds(5))}));
  const auto sent = value_of(jobs_->hand_out({{"broker"}, 5, now()}, soon())).tasks.at(0);
  EXPECT_FALSE(sent.expired);
  clock_.advance(seconds(5));

  const auto answer =
      value_of(jobs_->start({start_worker(), id, sent.dispatch_id, "send", now()}, soon()));

  EXPECT_TRUE(answer.task.value_or(Task()).expired);
}

TEST_P(JobStoreConformance, A_retry_expires_but_an_attempt_that_runs_does_not) {
  const auto id = plant(expiring(now() + seconds(2)));
  const auto task = take_one();
  clock_.advance(seconds(3));

  EXPECT_THAT(lost().expired, IsEmpty());
  EXPECT_EQ(record(expiry_of(id)), RecordAnswer::stale);
  EXPECT_EQ(record(retried(task, hours(1))), RecordAnswer::recorded);
  EXPECT_THAT(expired_in(lost()), ElementsAre(id));
}

TEST_P(JobStoreConformance, Expired_jobs_are_found_wherever_they_wait) {
  const auto soon_over = expiring(now() + seconds(1));
  const auto paused = plant(with({soon_over, in_queue("print")}));
  pause("print");
  const auto later = plant(with({soon_over, delayed(hours(1))}));
  const auto brokered = plant(with({soon_over, over_broker()}));
  plant(serial("a"));
  const auto blocked = plant(with({soon_over, serial("a")}));
  plant(expiring(now() + hours(1)));
  EXPECT_THAT(lost().expired, IsEmpty());
  clock_.advance(seconds(1));

  const auto all = lost();
  const auto some = lost(3);

  EXPECT_THAT(expired_in(all), UnorderedElementsAre(paused, later, brokered, blocked));
  EXPECT_FALSE(all.more);
  EXPECT_EQ(all.expired.at(0).job, "send");
  EXPECT_THAT(some.expired, SizeIs(3));
  EXPECT_TRUE(some.more);
  EXPECT_EQ(row(paused).status, DeliveryStatus::pending) << "finding changes nothing";
}

TEST_P(JobStoreConformance, Jobs_that_expire_together_keep_their_own_codes) {
  const auto never_run = plant(expiring(now()));
  auto doubtful = expiry_of(plant(expiring(now())));
  doubtful.failure_code = "expired_in_doubt";

  record_all({expiry_of(never_run), doubtful});

  EXPECT_EQ(row(never_run).failure_code, "expired");
  EXPECT_EQ(row(doubtful.delivery_id).failure_code, "expired_in_doubt");
}

TEST_P(JobStoreConformance, An_expired_job_is_cancelled_once_and_frees_its_keys) {
  plant();
  const auto running = take_one();
  const auto keys = with({serial("a"), unique("code")});
  const auto id = plant(with({keys, delayed(hours(1)), expiring(now())}));
  const auto next = plant(serial("a"));

  EXPECT_THAT(record_all({expiry_of(id), completed(running), expiry_of(id)}),
              ElementsAre(RecordAnswer::recorded, RecordAnswer::recorded, RecordAnswer::stale));

  const auto stored = row(id);
  EXPECT_EQ(stored.status, DeliveryStatus::cancelled);
  EXPECT_EQ(stored.failure_code, "expired");
  EXPECT_EQ(stored.failure_detail, "too late");
  EXPECT_EQ(stored.finished_at, now());
  EXPECT_EQ(stored.attempts, 0);
  EXPECT_EQ(record(expiry_of(id)), RecordAnswer::stale);
  EXPECT_THAT(lost().expired, IsEmpty());
  EXPECT_NE(try_plant(keys), std::nullopt);
  EXPECT_THAT(ids_of(take()), ElementsAre(next));
}

}  // namespace
}  // namespace postrider::testing
