// Within a queue and a priority, keys take turns.

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "conformance/job_store_builders.hpp"

namespace postrider::testing {
namespace {

using std::chrono::hours;
using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::ElementsAreArray;
using ::testing::SizeIs;

/// More jobs than a fetch of one job sees at the front; see
/// src/store/common/finders/turn_finder.hpp.
constexpr std::size_t long_backlog = 20;

JobChange of_tenant(std::string key) {
  return [key = std::move(key)](NewDelivery& job) { job.job->policy.fairness_key = key; };
}

/// Names each job by one letter, and spells the order in which jobs are fetched.
class Spelling {
 public:
  void name(char letter, const std::vector<DeliveryId>& ids) {
    for (const auto& id : ids)
      letters_[id] = letter;
  }
  [[nodiscard]] std::string of(const TaskBatch& batch) const {
    std::string word;
    for (const auto& id : ids_of(batch))
      word += letters_.at(id);
    return word;
  }
  /// Fetches and completes `count` jobs, one at a time.
  template <class Fetch, class Complete>
  [[nodiscard]] std::string one_by_one(int count, Fetch fetch, Complete complete) const {
    std::string word;
    for (int i = 0; i < count; ++i) {
      const auto batch = fetch();
      word += of(batch);
      for (const auto& task : batch.tasks)
        complete(task);
    }
    return word;
  }

 private:
  std::map<DeliveryId, char> letters_;
};

TEST_P(JobStoreConformance, G31_a_quiet_key_waits_one_round_behind_busy_ones) {
  for (const std::string kind : {"fairness", "serial", "fairness-broker", "serial-broker"}) {
    SCOPED_TRACE(kind);
    const bool brokered = kind.ends_with("broker");
    Spelling order;
    const auto write = [&](char tenant, std::size_t count) {
      const std::string key(1, tenant);
      clock_.advance(milliseconds(1));
      order.name(
          tenant,
          plant_many(count, with({kind.starts_with("serial") ? serial(key, 2) : of_tenant(key),
                                  in_queue(kind), brokered ? over_broker(kind) : with({})})));
    };
    const auto fetch = [&] {
      auto request = take_request(1);
      request.queues = {{kind, 1}};
      return brokered ? value_of(jobs_->hand_out({{kind}, 1, now()}, soon())) : take(request);
    };
    const auto complete = [&](const Task& task) { record(completed(task)); };
    write('m', long_backlog);
    write('c', 5);
    write('q', 1);

    EXPECT_EQ(order.one_by_one(6, fetch, complete), "mcqmcm");
    write('a', 1);
    EXPECT_EQ(order.one_by_one(5, fetch, complete), "cmacm") << "a new key joins at the back";
  }
}

TEST_P(JobStoreConformance, G31_a_job_that_has_not_started_keeps_its_turn) {
  Spelling order;
  order.name('-', plant_many(7));
  for (const char tenant : std::string("abcde")) {
    clock_.advance(milliseconds(1));
    order.name(tenant, plant_many(5, of_tenant(std::string(1, tenant))));
  }

  std::string started;
  for (int fetch = 0; fetch < 12; ++fetch) {
    const auto batch = take(4);
    started += order.of(batch).at(0);
    record(completed(batch.tasks.at(0)));
    for (std::size_t waiting = 1; waiting < batch.tasks.size(); ++waiting) {
      auto update = ended(batch.tasks[waiting], DeliveryStatus::pending, "not_started");
      update.keeps_place = true;
      record(update);
    }
  }

  EXPECT_EQ(std::erase(started, '-'), 6U);
  EXPECT_EQ(started, "abcdea");
}

TEST_P(JobStoreConformance, A_batch_is_dealt_in_rounds_and_a_fairness_key_sets_no_limit) {
  Spelling order;
  order.name('a', plant_many(2 * long_backlog, of_tenant("a")));
  clock_.advance(milliseconds(1));
  order.name('b', plant_many(2, of_tenant("b")));
  clock_.advance(milliseconds(1));
  order.name('c', plant_many(9, serial("c", 3)));
  plant(with({of_tenant("d"), delayed(hours(1))}));

  EXPECT_EQ(order.of(take(12)), "abcabcacaaaa");
  EXPECT_EQ(order.of(take(3)), "aaa");
}

TEST_P(JobStoreConformance, Jobs_with_and_without_keys_alternate_whichever_came_first) {
  for (const bool keyless_first : {true, false}) {
    const std::string queue = keyless_first ? "keyless-first" : "keyed-first";
    Spelling order;
    for (const bool keyless : {keyless_first, !keyless_first}) {
      order.name(keyless ? '-' : 'a',
                 plant_many(keyless == keyless_first ? long_backlog : 3,
                            with({in_queue(queue), keyless ? with({}) : of_tenant("a")})));
      clock_.advance(seconds(2));
    }
    auto request = take_request(1);
    request.queues = {{queue, 1}};

    const auto word = order.one_by_one(
        7, [&] { return take(request); }, [](const Task&) {});

    EXPECT_EQ(word, keyless_first ? "-a-a-a-" : "a-a-a-a");
  }
}

TEST_P(JobStoreConformance, A_job_without_a_key_is_found_far_behind_a_backlog_that_keeps_running) {
  plant_many(4 * long_backlog, of_tenant("a"));
  const auto keyless = plant();
  clock_.advance(seconds(2));

  std::vector<DeliveryId> started;
  for (int fetch = 0; fetch < 4; ++fetch)
    started.push_back(ids_of(take(1)).at(0));

  EXPECT_THAT(started, ::testing::Contains(keyless));
}

TEST_P(JobStoreConformance, Keys_that_have_one_job_each_run_oldest_first) {
  std::vector<DeliveryId> ids;
  for (std::size_t i = 0; i < long_backlog + 4; ++i) {
    ids.push_back(plant(serial(std::to_string(i * 7 % 31))));
    clock_.advance(milliseconds(1));
  }

  std::vector<DeliveryId> started;
  while (started.size() < ids.size())
    started.push_back(ids_of(take(1)).at(0));

  EXPECT_THAT(started, ElementsAreArray(ids));
}

TEST_P(JobStoreConformance, More_keys_than_a_fetch_sees_all_get_their_turn_within_a_lap) {
  constexpr std::size_t keys = 2 * long_backlog;
  std::map<DeliveryId, std::size_t> key_of;
  for (std::size_t key = 0; key < keys; ++key) {
    const auto name = std::to_string(key * 7 % 41);
    for (const auto& id : plant_many(key == 0 ? long_backlog : 2, of_tenant(name)))
      key_of[id] = key;
    clock_.advance(milliseconds(1));
  }

  std::map<std::size_t, int> turns;
  for (std::size_t fetch = 0; fetch < keys / 2 + 1; ++fetch) {
    for (const auto& id : ids_of(take(2)))
      ++turns[key_of.at(id)];
  }

  EXPECT_THAT(turns, SizeIs(keys));
}

TEST_P(JobStoreConformance, A_priority_goes_before_a_turn) {
  Spelling order;
  order.name('a', plant_many(3, with({of_tenant("a"), with_priority(-1)})));
  order.name('b', plant_many(2, of_tenant("b")));
  clock_.advance(milliseconds(1));
  order.name('c', plant_many(2, of_tenant("c")));

  EXPECT_EQ(order.of(take(6)), "aaabcb");
}

TEST_P(JobStoreConformance, A_job_with_both_keys_keeps_its_order_and_takes_its_tenants_turn) {
  Spelling order;
  for (std::size_t i = 0; i < long_backlog; ++i)
    order.name('a', {plant(with({of_tenant("a"), serial("a" + std::to_string(i))}))});
  clock_.advance(milliseconds(1));
  plant(with({of_tenant("b"), serial("blocked"), delayed(hours(1))}));
  order.name('!', {plant(with({of_tenant("b"), serial("blocked")}))});
  order.name('b', plant_many(2, with({of_tenant("b"), serial("free")})));

  EXPECT_EQ(order.one_by_one(
                6, [&] { return take(1); }, [&](const Task& task) { record(completed(task)); }),
            "ababaa");
}

TEST_P(JobStoreConformance, Keys_take_turns_at_the_tokens_of_a_rate_limit) {
  Spelling order;
  order.name('a', plant_many(5, of_tenant("a")));
  clock_.advance(milliseconds(1));
  order.name('b', plant_many(2, of_tenant("b")));
  harness_->rule_queue({"mail", false, 1, seconds(1)}, now());

  const auto fetch = [&] {
    clock_.advance(seconds(1));
    return take();
  };

  EXPECT_EQ(order.one_by_one(5, fetch, [](const Task&) {}), "ababa");
}

TEST_P(JobStoreConformance, Keys_that_wait_for_a_retry_take_no_turn_and_hide_nobody) {
  for (std::size_t i = 0; i < long_backlog; ++i) {
    plant(with({serial("blocked" + std::to_string(i)), delayed(hours(1))}));
    plant(serial("blocked" + std::to_string(i)));
  }
  clock_.advance(milliseconds(1));
  const auto ready = plant(serial("ready"));

  EXPECT_THAT(ids_of(take(1)), ElementsAre(ready));
}

}  // namespace
}  // namespace postrider::testing
