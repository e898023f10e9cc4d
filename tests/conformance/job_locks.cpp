// What a job store does while an application's transaction holds a job's row or its unique key.

#include "conformance/job_locks.hpp"

#include "conformance/job_store_builders.hpp"
#include "conformance/store_builders.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;

/// Applies the assignment `change` to a job, in a transaction that stays open.
RowLocks::OpenTransaction begin_change(JobStoreHarness& harness, DeliveryId id,
                                       const std::string& change = "snoozes = snoozes") {
  auto& locks = dynamic_cast<RowLocks&>(harness);
  auto transaction = locks.begin_transaction();
  transaction("UPDATE " + locks.deliveries_table() + " SET " + change + " WHERE id = '" +
              id.value().to_string() + "'");
  return transaction;
}

TEST_P(JobStoreConformance, A_locked_row_keeps_only_its_own_result_from_being_recorded) {
  if (harness_ == nullptr) return;
  plant_many(3);
  const auto tasks = take().tasks;
  ASSERT_EQ(tasks.size(), 3U);
  const auto transaction = begin_change(*harness_, tasks[1].job.delivery_id);
  const RecordRequest request{
      {completed(tasks[0]), completed(tasks[1]), retried(tasks[2], milliseconds(1))}, now(), true};

  EXPECT_THAT(value_of(jobs_->record(request, soon())),
              ElementsAre(RecordAnswer::recorded, RecordAnswer::locked, RecordAnswer::recorded));
  transaction("COMMIT");
  EXPECT_THAT(value_of(jobs_->record(request, soon())),
              ElementsAre(RecordAnswer::repeated, RecordAnswer::recorded, RecordAnswer::repeated));
  EXPECT_EQ(row(tasks[1].job.delivery_id).finished_at, now());
}

TEST_P(JobStoreConformance, Locked_jobs_at_the_front_hide_none_behind_them) {
  if (harness_ == nullptr) return;
  for (const std::string queue : {"plain", "keyed"}) {
    const auto kind = with({in_queue(queue), queue == "keyed" ? serial("all", 500) : with({})});
    const auto first = plant(with({kind, with_priority(-1)}));
    const auto transaction = begin_change(*harness_, first);
    const auto table = dynamic_cast<RowLocks&>(*harness_).deliveries_table();
    for (const auto& id : plant_many(80, kind))
      transaction("SELECT id FROM " + table + " WHERE id = '" + id.value().to_string() +
                  "' FOR UPDATE");
    const auto free = plant(kind);
    auto request = take_request(1);
    request.queues = {{queue, 1}};

    auto batch = take(request);
    for (int tries = 0; tries < 10 && batch.tasks.empty() && batch.next_in; ++tries)
      batch = take(request);

    EXPECT_THAT(ids_of(batch), ElementsAre(free)) << queue;
    transaction("ROLLBACK");
  }
}

TEST_P(JobStoreConformance, A_fetch_needs_no_lock_that_a_fetch_from_another_queue_holds) {
  if (harness_ == nullptr) return;
  harness_->rule_queue({"print", false, 5, std::chrono::seconds(1)}, now());
  const auto transaction = begin_change(*harness_, plant(in_queue("print")));
  const auto table = dynamic_cast<RowLocks&>(*harness_).deliveries_table();
  const auto prefix = table.substr(0, table.find("outbox_deliveries"));
  transaction("SELECT 1 FROM " + prefix + "outbox_queues WHERE queue = 'print' FOR UPDATE");
  // Version 0.3.0 fetches under this lock on MySQL and MariaDB.
  transaction("SELECT 1 FROM " + prefix + "postrider_schema WHERE number = 4 FOR UPDATE");
  const auto keyed = plant(serial("a", 2));
  const auto plain = plant();

  EXPECT_THAT(ids_of(take()), ElementsAre(keyed, plain));
  transaction("ROLLBACK");
}

TEST_P(JobStoreConformance, The_hooks_of_a_batch_wait_for_no_writer_of_their_aggregates) {
  if (harness_ == nullptr) return;
  plant_many(2);
  RecordRequest request{{}, now(), true};
  for (const auto& task : take().tasks) {
    auto& event = request.updates.emplace_back(failed(task)).events.emplace_back();
    event.type = "ship.failed";
    event.aggregate = Aggregate{"order", std::to_string(request.updates.size())};
  }
  auto& locks = dynamic_cast<RowLocks&>(*harness_);
  const auto table = locks.deliveries_table();
  const auto transaction = locks.begin_transaction();
  transaction("INSERT INTO " + table.substr(0, table.find("deliveries")) +
              "events (aggregate_type, aggregate_id, type) VALUES ('order', '1', 'order.paid')");

  EXPECT_THAT(value_of(jobs_->record(request, soon())),
              ElementsAre(RecordAnswer::recorded, RecordAnswer::recorded));
  transaction("ROLLBACK");
}

TEST_P(JobStoreConformance, An_update_of_a_locked_row_says_what_it_would_do) {
  if (harness_ == nullptr) return;
  const auto id = plant();
  auto update = attempt_of(take_one());
  update.extend = std::chrono::seconds(20);
  update.checkpoint = "page-2";
  update.skip_locked = true;
  const auto transaction = begin_change(*harness_, id);

  const auto skipped = touch(update);
  EXPECT_TRUE(skipped.current && skipped.locked);
  EXPECT_EQ(row(id).checkpoint, "");
  transaction("COMMIT");
  const auto written = touch(update);
  EXPECT_TRUE(written.current && !written.locked);
  EXPECT_EQ(skipped.until_timeout, written.until_timeout);
  EXPECT_EQ(row(id).checkpoint, "page-2");
}

TEST_P(JobStoreConformance, A_task_whose_row_is_locked_is_neither_started_nor_rerouted) {
  if (harness_ == nullptr) return;
  const auto id = plant(over_broker());
  const auto task = value_of(jobs_->hand_out({{"broker"}, 1, now()}, soon())).tasks.at(0);
  const StartRequest request{start_worker(), id,  task.dispatch_id, task.job.job, now(),
                             false,          true};
  const auto transaction = begin_change(*harness_, id);

  EXPECT_TRUE(value_of(jobs_->start(request, soon())).kind == StartAnswer::Kind::locked);
  EXPECT_EQ(value_of(jobs_->reroute({"broker", "mail", JobTransport::database, 9, now()}, soon())),
            0U);
  transaction("COMMIT");
  EXPECT_TRUE(value_of(jobs_->start(request, soon())).task);
}

TEST_P(JobStoreConformance, No_attempt_is_overdue_while_its_worker_waits_for_a_lock) {
  if (harness_ == nullptr) return;
  plant();
  take_one();
  clock_.advance(std::chrono::seconds(11));
  const WorkerInfo waiting{worker_.value(), "worker", "host-1", 4711, "1.0+locked", {"mail"}};
  value_of(jobs_->heartbeat({waiting, {}, now()}, soon()));
  EXPECT_TRUE(lost().attempts.empty());
  beat(waiting.id);
  EXPECT_EQ(lost().attempts.size(), 1U);
}

TEST_P(JobStoreConformance, A_settle_defers_jobs_whose_keys_are_held_and_the_index_decides_later) {
  if (harness_ == nullptr) return;
  Claimant relay(*store_, clock_);
  relay.lease();
  const auto take_key = [&](const std::string& key) {
    const auto holder = store_delivery(*store_, relay, lone_event(), job());
    return begin_change(*harness_, holder.id, "unique_key = '" + key + "'");
  };
  const auto rolled_back = take_key("a");
  const auto committed = take_key("b");
  const auto route = [&](const std::string& key) {
    add(*store_, {lone_event()});
    const auto event = relay.claim().events.at(0);
    auto request = routing(relay.settle_request(), event, {delivery_of(event, job(key))});
    request.defer_locked_jobs = true;
    EXPECT_TRUE(relay.settle(request).stale_events.empty());
    return request.deliveries.front().id;
  };
  const auto first_of_a = route("a");
  route("a");
  route("b");
  const auto free = route("c");
  const auto release_and_fetch = [&] {
    const RerouteRequest release{"ship", "shipping", JobTransport::database, 10, now()};
    EXPECT_EQ(value_of(jobs_->reroute(release, soon())), 0U);
    auto request = take_request();
    request.queues = {{"shipping", 10}};
    return take(request);
  };

  EXPECT_THAT(ids_of(release_and_fetch()), ElementsAre(free));
  rolled_back("ROLLBACK");
  committed("COMMIT");
  auto tasks = release_and_fetch().tasks;
  for (auto& task : release_and_fetch().tasks)  // The first call may have begun in the middle.
    tasks.push_back(std::move(task));

  ASSERT_EQ(tasks.size(), 3U) << "the two that held the keys, and one of the route's";
  EXPECT_EQ(tasks[2].job.job, "ReserveStock");
  EXPECT_EQ(row(first_of_a).status, DeliveryStatus::dispatched);
  EXPECT_EQ(row(first_of_a).failure_code, "");
}

}  // namespace
}  // namespace postrider::testing
