// How a worker divides its slots among subscribers, and what it does with one that it lacks.
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "core/jobs/job_verdict.hpp"
#include "core/worker/subscriber_shares.hpp"
#include "unit/core/worker_script.hpp"

namespace postrider::core {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

struct Asked {
  std::size_t at_most = 0;
  std::vector<std::string> passed_routes;
  std::vector<std::string> passed_jobs;
};

class SharesScript : public WorkerScript {
 public:
  explicit SharesScript(const std::vector<std::string>& subscribers, std::size_t queue_limit = 0,
                        bool can_kill = true)
      : WorkerScript(ten_slots(queue_limit), can_kill, true, true) {
    worker_input::Begin begin;
    for (const auto& job : subscribers)
      begin.subscribers.push_back({"subscriber." + job, "shipping", "", job == "urgent" ? -1 : 0});
    give(std::move(begin));
    beat();
  }

  /// Waits for the next fetch, which stays open.
  Asked next_fetch() {
    for (int step = 0; step < 200 && !wants<worker_action::Take>(); ++step) {
      settle_beats();
      advance(milliseconds(10));
    }
    const auto request = take<worker_action::Take>().request;
    return {std::min(request.queues.at(0).at_most, request.limit), request.passed_in("shipping"),
            request.jobs_passed_in("shipping")};
  }

  void bring(const std::string& job, std::size_t count, bool more = true,
             std::optional<milliseconds> next_in = {}) {
    std::vector<Task> tasks;
    for (; count > 0; --count) {
      auto& task = tasks.emplace_back(task_numbered(++fetched_));
      task.job.job = job;
      task.job.route = job == "enqueued" ? "@enqueue" : "subscriber." + job;
    }
    give(worker_input::Taken{{tasks, more, next_in}, clock_.steady()});
    if (more) give(worker_input::Woken{});  // A real batch would be full.
  }

  /// Lets the subscriber have all that the next fetch asks for.
  std::size_t fill_with(const std::string& job) {
    const auto count = next_fetch().at_most;
    bring(job, count);
    return count;
  }

 private:
  static WorkerOptions ten_slots(std::size_t queue_limit) {
    WorkerOptions options;
    options.queues = {{"shipping", 1, queue_limit}};
    return options;
  }

  std::uint64_t fetched_ = 0;
};

JobOutcome lacks_handler() {
  auto outcome = JobOutcome::snooze(std::chrono::seconds(15));
  outcome.code = job_code::no_handler;
  return outcome;
}

TEST(SubscriberShares, A_paused_subscriber_is_passed_over_under_both_names_and_in_every_queue) {
  SubscriberShares shares({{"shipping", 1, 0}, {"other", 1, 0}}, 10);
  EXPECT_FALSE(shares.knows_subscribers());
  shares.declare({{"subscriber.bill", "shipping", "subscriber.invoice"}});
  const auto passed_in = [&](const std::string& queue) {
    TakeRequest request;
    request.queues = {{queue, 10}};
    shares.plan(10, Instant());
    shares.on_fetch(request);
    return request.passed_in(queue);
  };

  EXPECT_FALSE(shares.follow_pauses({"orders", "subscriber.invoice"}));
  EXPECT_THAT(passed_in("shipping"), ElementsAre("subscriber.bill", "subscriber.invoice"));
  EXPECT_THAT(passed_in("other"), ElementsAre("subscriber.bill", "subscriber.invoice"));
  EXPECT_FALSE(shares.has_left_jobs()) << "the worker would keep looking for them";

  EXPECT_TRUE(shares.follow_pauses({"orders"}));
  EXPECT_THAT(passed_in("shipping"), IsEmpty());
}

TEST(SubscriberShares, A_worker_without_subscribers_gives_back_the_first_job_of_a_paused_one) {
  WorkerScript script;
  script.give(worker_input::Begin{});
  EXPECT_FALSE(script.take<worker_action::Beat>().reads_pauses);
  script.give(script.alive());
  const auto fetch = script.take<worker_action::Take>();
  auto taken = script.taken({task_numbered(1), task_numbered(2)});
  EXPECT_FALSE(fetch.needs_pauses(taken.batch));
  auto& job = taken.batch.tasks.front().job;
  job.route = "subscriber." + job.job;
  EXPECT_TRUE(fetch.needs_pauses(taken.batch));

  taken.paused_routes = std::vector{job.route};
  script.give(taken);

  EXPECT_EQ(script.starts(), 1U);
  script.wait_until_recording();
  const auto update = script.record().at(0);
  EXPECT_EQ(update.dispatch_id, dispatch_numbered(1));
  EXPECT_TRUE(update.keeps_place);
  const auto next = script.take<worker_action::Take>();
  EXPECT_THAT(next.request.passed_in("shipping"), ElementsAre(job.route));
  EXPECT_FALSE(next.needs_pauses(taken.batch));
}

TEST(SubscriberShares, The_only_subscriber_gets_every_slot) {
  EXPECT_EQ(SharesScript({"mail"}).fill_with("mail"), 10U);
}

TEST(SubscriberShares, Subscribers_that_hang_leave_a_slot_to_another) {
  SharesScript script({"mail", "stock", "invoice"});
  EXPECT_EQ(script.fill_with("mail"), 8U);
  EXPECT_EQ(script.fill_with("stock"), 1U);

  const auto last = script.next_fetch();
  EXPECT_EQ(last.at_most, 1U);
  EXPECT_THAT(last.passed_routes, ElementsAre("subscriber.mail", "subscriber.stock"));
}

TEST(SubscriberShares, Only_one_slot_is_kept_for_other_jobs_while_every_subscriber_is_busy) {
  SharesScript script({"mail", "invoice"});
  for (const std::string job : {"mail", "invoice"}) {
    script.next_fetch();
    script.bring(job, 4);
  }

  EXPECT_EQ(script.fill_with("mail"), 1U);
  const auto last = script.next_fetch();
  EXPECT_EQ(last.at_most, 1U);
  EXPECT_THAT(last.passed_routes, UnorderedElementsAre("subscriber.mail", "subscriber.invoice"));
}

TEST(SubscriberShares, The_limit_of_a_shared_queue_is_divided_like_the_slots) {
  SharesScript script({"mail", "invoice"}, 5);
  EXPECT_EQ(script.fill_with("mail"), 4U);
  EXPECT_THAT(script.next_fetch().passed_routes, ElementsAre("subscriber.mail"));
}

TEST(SubscriberShares, A_full_subscriber_is_fetched_again_as_soon_as_it_has_room) {
  SharesScript script({"mail", "invoice"});
  script.fill_with("mail");
  script.next_fetch();
  script.bring("invoice", 0, false);
  const auto before = script.clock_.steady();

  script.end(1);

  EXPECT_THAT(script.next_fetch().passed_routes, IsEmpty());
  EXPECT_LT(script.clock_.steady() - before, SubscriberShares::rest);
}

TEST(SubscriberShares, The_others_get_a_turn_during_a_backlog_of_quick_jobs) {
  SharesScript script({"mail", "invoice"});
  script.next_fetch();
  script.bring("mail", 1);
  script.next_fetch();
  script.clock_.advance(SubscriberShares::rest);
  script.bring("mail", 1);

  EXPECT_THAT(script.next_fetch().passed_routes, ElementsAre("subscriber.mail"));
  script.bring("invoice", 1);
  EXPECT_THAT(script.next_fetch().passed_routes, IsEmpty());
  script.bring("mail", 1);
  EXPECT_THAT(script.next_fetch().passed_routes, ElementsAre("subscriber.mail"));
  script.bring("invoice", 0, false);
  EXPECT_THAT(script.next_fetch().passed_routes, IsEmpty());
}

TEST(SubscriberShares, Subscribers_take_turns_in_a_single_slot) {
  SharesScript script({"mail", "invoice"}, 1);
  script.fill_with("mail");
  script.advance(SubscriberShares::rest);
  script.end(1);
  script.record();

  EXPECT_THAT(script.next_fetch().passed_routes, ElementsAre("subscriber.mail"));
}

TEST(SubscriberShares, A_subscriber_can_win_the_slots_of_enqueued_jobs) {
  SharesScript script({"mail", "invoice"});
  script.fill_with("enqueued");
  script.next_fetch();
  script.bring("mail", 1);
  EXPECT_THAT(script.next_fetch().passed_routes, ElementsAre("subscriber.mail"));
  script.bring("enqueued", 1);

  script.end(1);

  EXPECT_THAT(script.next_fetch().passed_routes, IsEmpty());
}

TEST(SubscriberShares, Long_enqueued_jobs_and_a_subscriber_that_hangs_leave_a_slot_to_another) {
  SharesScript script({"mail", "invoice"});
  script.next_fetch();
  script.bring("enqueued", 2);

  EXPECT_EQ(script.fill_with("mail"), 6U);
  EXPECT_THAT(script.next_fetch().passed_routes, ElementsAre("subscriber.mail"));
}

TEST(SubscriberShares, A_turn_is_not_for_enqueued_jobs_or_less_urgent_subscribers) {
  const auto passed_in_backlog_of = [](const std::string& job) {
    SharesScript script({"urgent", "mail"});
    script.next_fetch();
    script.bring("enqueued", 1);
    script.next_fetch();
    script.clock_.advance(SubscriberShares::rest);
    script.bring(job, 1);
    return script.next_fetch().passed_routes;
  };

  EXPECT_THAT(passed_in_backlog_of("mail"), ElementsAre("subscriber.mail", "@enqueue"));
  EXPECT_THAT(passed_in_backlog_of("urgent"), IsEmpty());
}

TEST(SubscriberShares, Subscribers_take_turns_with_the_tokens_of_a_rate) {
  const milliseconds token_in{200};
  SharesScript script({"mail", "invoice"});
  script.next_fetch();
  script.bring("mail", 1, false, token_in);

  EXPECT_THAT(script.next_fetch().passed_routes, ElementsAre("subscriber.mail"));
  script.bring("invoice", 1, false, token_in);
  EXPECT_THAT(script.next_fetch().passed_routes, IsEmpty());
}

TEST(SubscriberShares, A_worker_restarts_when_stuck_attempts_fill_a_share) {
  SharesScript script({"mail", "invoice"}, 0, false);
  script.fill_with("mail");
  for (int minutes = 0; minutes < 11 && !script.core_.done(); ++minutes) {
    for (int step = 0; step < 60; ++step) {
      script.settle();
      if (script.wants<worker_action::Record>()) script.record();
      script.advance(std::chrono::seconds(1));
    }
  }

  EXPECT_TRUE(script.take<worker_action::Done>().error);
}

TEST(SubscriberShares, A_lacked_subscriber_is_passed_over_and_its_job_is_due_at_once) {
  SharesScript script({"invoice"});
  script.next_fetch();
  script.bring("ledger", 1, false);

  script.end(1, lacks_handler());

  EXPECT_EQ(script.record().at(0).available_in, milliseconds(1));
  EXPECT_THAT(script.next_fetch().passed_routes, ElementsAre("subscriber.ledger"));
  script.bring("invoice", 0, false);
  script.live_for(std::chrono::seconds(15));
  EXPECT_THAT(script.next_fetch().passed_routes, IsEmpty());
}

TEST(MissingHandlers, A_refused_name_is_passed_over_and_its_job_is_due_at_once) {
  SharesScript script({});
  script.next_fetch();
  script.bring("enqueued", 1, false);

  script.end(1, lacks_handler());

  EXPECT_EQ(script.record().at(0).available_in, milliseconds(1));
  EXPECT_THAT(script.next_fetch().passed_jobs, ElementsAre("enqueued"));
  script.bring("enqueued", 0, false);
  script.live_for(std::chrono::seconds(15));
  EXPECT_THAT(script.next_fetch().passed_jobs, IsEmpty());
}

TEST(SubscriberShares, A_lacked_type_does_not_stop_the_workers_own_subscriber) {
  SharesScript script({"invoice"});
  script.next_fetch();
  script.bring("invoice", 1, false);

  script.end(1, lacks_handler());

  EXPECT_EQ(script.record().at(0).available_in, std::chrono::seconds(15));
  EXPECT_THAT(script.next_fetch().passed_routes, IsEmpty());
}

TEST(SubscriberShares, No_number_of_refusals_fails_a_job_or_uses_up_its_snoozes) {
  auto task = task_numbered(1);
  task.job.route = "subscriber." + task.job.job;
  task.job.snoozes = JobOutcome::most_snoozes;

  const auto update = judge_job(task.job, task.dispatch_id, lacks_handler());

  EXPECT_EQ(update.status, DeliveryStatus::pending);
  EXPECT_LT(update.snoozes, JobOutcome::most_snoozes);
}

}  // namespace
}  // namespace postrider::core
