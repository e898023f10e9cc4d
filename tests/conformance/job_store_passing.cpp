// What a fetch leaves alone: the jobs behind a dead letter that halts its key, and those of the
// routes and names that the worker passes over.

#include <string>
#include <vector>

#include "conformance/job_store_builders.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

JobChange on_route(std::string route) {
  return [route = std::move(route)](NewDelivery& job) { job.route = route; };
}

JobChange with_job_name(std::string name) {
  return [name = std::move(name)](NewDelivery& job) { job.job->policy.job = name; };
}

TakeRequest passing_names(TakeRequest request, std::vector<std::string> names) {
  request.passed_jobs["mail"] = std::move(names);
  return request;
}

TakeRequest passing(TakeRequest request, std::vector<std::string> routes) {
  request.passed_routes["mail"] = std::move(routes);
  return request;
}

TEST_P(JobStoreConformance, A_dead_letter_that_halts_holds_up_only_its_own_key_and_queue) {
  (void)plant(halting("order-1"));
  record(failed(take_one()));
  (void)plant(halting("order-1"));
  (void)plant(serial("order-1"));
  const auto other_key = plant(halting("order-2"));
  const auto other_queue = plant(with({halting("order-1"), in_queue("print")}));
  auto request = take_request();
  request.queues = {{"mail", 10}, {"print", 10}};

  EXPECT_THAT(ids_of(take(request)), ElementsAre(other_key, other_queue));
  const auto batch = take(request);
  EXPECT_THAT(batch.tasks, IsEmpty());
  EXPECT_FALSE(batch.more);
}

TEST_P(JobStoreConformance, A_halted_key_also_holds_up_a_job_that_would_not_halt_it) {
  (void)plant(halting("order-1"));
  record(failed(take_one()));
  (void)plant(serial("order-1"));

  EXPECT_THAT(take().tasks, IsEmpty());
}

TEST_P(JobStoreConformance, An_enqueued_job_halts_its_key_too) {
  (void)plant_many(2, with({halting("order-1"), on_route("@enqueue")}));
  record(failed(take_one()));

  EXPECT_THAT(take().tasks, IsEmpty());
}

TEST_P(JobStoreConformance, A_halted_key_starts_no_later_job_whatever_its_limit) {
  const auto ids = plant_many(5, halting("order-1", 3));
  const auto running = take().tasks;
  ASSERT_THAT(running, SizeIs(3));

  record_all({retried(running[0], milliseconds(1)), failed(running[1]), completed(running[2])});
  clock_.advance(milliseconds(1));

  EXPECT_THAT(ids_of(take()), ElementsAre(ids[0]));
}

TEST_P(JobStoreConformance, A_halted_key_is_not_handed_to_a_broker) {
  (void)plant_many(2, with({halting("order-1"), over_broker()}));
  const auto hand_out = [&] { return value_of(jobs_->hand_out({{"broker"}, 10, now()}, soon())); };
  record(failed(hand_out().tasks.at(0)));

  EXPECT_THAT(hand_out().tasks, IsEmpty());
}

TEST_P(JobStoreConformance, Many_halted_keys_delay_no_other) {
  const int keys = 90;
  for (int key = 0; key < keys; ++key)
    (void)plant_many(2, halting("order-" + std::to_string(key)));
  std::vector<JobUpdate> failures;
  for (const auto& task : take().tasks)
    failures.push_back(failed(task));
  ASSERT_THAT(record_all(failures), SizeIs(keys));
  clock_.advance(std::chrono::seconds(2));

  for (const auto& id : plant_many(3, halting("zebra"))) {
    const auto batch = take(2);
    ASSERT_THAT(ids_of(batch), ElementsAre(id));
    record(completed(batch.tasks.front()));
  }
}

TEST_P(JobStoreConformance, A_late_job_is_found_behind_a_halted_backlog_that_has_rested) {
  (void)plant_many(90, halting("order-1"));
  record(failed(take_one()));
  for (int second = 0; second < 6; ++second) {
    clock_.advance(std::chrono::seconds(1));
    ASSERT_THAT(take(2).tasks, IsEmpty());
  }

  clock_.advance(-std::chrono::seconds(2));
  const auto late = plant();
  clock_.advance(std::chrono::seconds(3));

  EXPECT_THAT(ids_of(take(2)), ElementsAre(late));
}

TEST_P(JobStoreConformance, The_job_of_a_delayed_event_takes_its_place_when_it_is_due) {
  using std::chrono::hours;
  const auto reminder = plant_delayed_event(hours(1), serial("order-1"));
  (void)plant_delayed_event(hours(9), serial("order-2"));
  const auto later = plant_many(2, serial("order-1"));
  const auto other = plant(serial("order-2"));

  const auto running = take();
  ASSERT_THAT(ids_of(running), ElementsAre(later[0], other));
  clock_.advance(hours(1));
  EXPECT_THAT(take().tasks, IsEmpty());
  record(completed(running.tasks[0]));

  const auto next = take();
  ASSERT_THAT(ids_of(next), ElementsAre(reminder));
  record(completed(next.tasks[0]));
  EXPECT_THAT(ids_of(take()), ElementsAre(later[1]));
}

TEST_P(JobStoreConformance, The_job_of_a_delayed_event_waits_behind_a_dead_letter) {
  (void)plant(halting("order-1"));
  (void)plant_delayed_event(std::chrono::hours(1), halting("order-1"));
  record(failed(take_one()));
  clock_.advance(std::chrono::hours(1));

  EXPECT_THAT(take().tasks, IsEmpty());
}

TEST_P(JobStoreConformance, The_jobs_of_a_passed_route_are_left_as_they_are) {
  const auto plain = plant(on_route("mails"));
  const auto ordered = plant(with({on_route("mails"), serial("order-1")}));
  const auto other = plant(on_route("invoices"));

  const auto batch = take(passing(take_request(), {"mails"}));

  EXPECT_THAT(ids_of(batch), ElementsAre(other));
  EXPECT_FALSE(batch.more);
  EXPECT_EQ(row(plain).dispatch_id, std::nullopt);
  EXPECT_THAT(ids_of(take()), ::testing::UnorderedElementsAre(plain, ordered));
}

TEST_P(JobStoreConformance, A_lone_job_of_a_passed_route_is_left_too) {
  (void)plant(on_route("mails"));

  EXPECT_THAT(take(passing(take_request(), {"mails"})).tasks, IsEmpty());
}

TEST_P(JobStoreConformance, A_job_of_a_passed_route_keeps_its_place_in_a_shared_key) {
  (void)plant(with({on_route("mails"), serial("order-1")}));
  (void)plant(with({on_route("invoices"), serial("order-1")}));

  EXPECT_THAT(take(passing(take_request(), {"mails"})).tasks, IsEmpty());
}

TEST_P(JobStoreConformance, A_route_that_was_passed_over_is_found_again_behind_another) {
  (void)plant_many(150, on_route("mails"));
  const auto invoices = plant_many(2, with({on_route("invoices"), serial("order-1")}));
  (void)plant_many(150, on_route("mails"));
  const auto stock = plant(on_route("stock"));
  clock_.advance(std::chrono::seconds(2));
  EXPECT_THAT(ids_of(take(passing(take_request(2), {"mails", "invoices"}))), ElementsAre(stock));

  for (const auto& id : invoices) {
    const auto batch = take(passing(take_request(2), {"mails"}));
    ASSERT_THAT(ids_of(batch), ElementsAre(id));
    record(completed(batch.tasks.front()));
  }
}

TEST_P(JobStoreConformance, The_jobs_of_a_passed_name_are_left_as_they_are) {
  const auto plain = plant(with_job_name("index"));
  const auto ordered = plant(with({with_job_name("index"), serial("order-1")}));
  const auto other = plant(with_job_name("charge"));

  const auto batch = take(passing_names(take_request(), {"index"}));

  EXPECT_THAT(ids_of(batch), ElementsAre(other));
  EXPECT_FALSE(batch.more);
  EXPECT_THAT(ids_of(take()), ::testing::UnorderedElementsAre(plain, ordered));
}

TEST_P(JobStoreConformance, A_passed_name_is_found_again_after_its_route_has_caught_up) {
  (void)plant_many(150, with_job_name("index"));
  const auto charge = plant(with({on_route("invoices"), with_job_name("charge")}));
  (void)plant_many(150, with_job_name("index"));
  clock_.advance(std::chrono::seconds(2));
  const auto without_route = passing(take_request(2), {"invoices"});
  ASSERT_THAT(take(passing_names(without_route, {"index"})).tasks, IsEmpty());
  ASSERT_THAT(take(passing_names(take_request(2), {"index", "charge"})).tasks, IsEmpty());

  EXPECT_THAT(ids_of(take(passing_names(take_request(2), {"index"}))), ElementsAre(charge));
}

TEST_P(JobStoreConformance, Tenants_still_take_turns_while_a_route_is_passed_over) {
  const auto of_tenant = [](const std::string& key) {
    return [key](NewDelivery& job) { job.job->policy.fairness_key = key; };
  };
  (void)plant(on_route("mails"));
  (void)plant_many(60, of_tenant("large"));
  const auto small = plant(of_tenant("small"));

  EXPECT_THAT(ids_of(take(passing(take_request(2), {"mails"}))), ::testing::Contains(small));
}

}  // namespace
}  // namespace postrider::testing
