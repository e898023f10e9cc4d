#include "features/inbox/consumer_suite.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <stdexcept>
#include <thread>

#include <gmock/gmock.h>

#include "connectors/common/consumer_tasks.hpp"
#include "features/inbox/effect_log.hpp"
#include "support/patience.hpp"
#include "support/run/run_marks.hpp"
#include "support/servers/child_process.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Texts = std::vector<std::string>;

constexpr std::size_t prefetch = 10;
constexpr std::size_t many_bytes = 1U << 24U;

Deadline soon() {
  return Deadline::after(process_patience);
}
Deadline moment() {
  return Deadline::after(milliseconds(100));
}

template <class T>
Result<T> must(Result<T> result) {
  if (!result) throw std::runtime_error(describe(result.error()));
  return result;
}

/// All of one aggregate, so that they are in one partition.
void publish(ConsumerHarness& harness, const Texts& payloads) {
  std::vector<Event> events;
  for (const auto& payload : payloads)
    events.push_back(event_of_order("1", payload));
  publish_confirmed(*harness.publisher(), events);
}

/// An open consumer, and the latest delivery of each body. A broker with a timer may deliver twice
/// on a busy machine, so order is that of first deliveries.
class Member {
 public:
  explicit Member(ConsumerHarness& harness) : consumer_(harness.consumer()) { open(); }
  ~Member() { consumer_->close(soon()); }

  Consumer* operator->() const { return consumer_.get(); }
  void open() {
    (void)must(consumer_->open(prefetch, soon()));
    bodies_.clear();
    latest_.clear();
  }

  std::size_t poll(Room room) {
    (void)must(consumer_->report_progress(soon()));
    const auto batch = must(consumer_->poll(room, moment()));
    for (const auto& message : batch->messages) {
      if (latest_.insert_or_assign(message.body, message).second) bodies_.push_back(message.body);
    }
    return batch->messages.size();
  }
  IncomingMessage await(const std::string& body) {
    for (const auto deadline = soon(); !latest_.contains(body) && !deadline.passed();)
      poll({prefetch - latest_.size(), many_bytes});
    return latest_.at(body);
  }
  void acknowledge(const MessageTag& tag) { (void)must(consumer_->acknowledge({&tag, 1}, soon())); }
  [[nodiscard]] const Texts& bodies() const { return bodies_; }

 private:
  std::unique_ptr<Consumer> consumer_;
  Texts bodies_;
  std::map<std::string, IncomingMessage> latest_;
};

/// Receivers as processes, on one database.
class Service {
 public:
  explicit Service(ConsumerHarness& harness) : program_(harness.program()) {}
  ~Service() { keep_log(output()); }

  std::unique_ptr<ChildProcess> start(const std::string& victim = "",
                                      const std::string& dies = "") {
    const Environment environment{{"RECEIVER_DATABASE", database_.address},
                                  {"RECEIVER_VICTIM", victim},
                                  {"RECEIVER_DIES", dies}};
    return std::make_unique<ChildProcess>(program_, environment, folder_.file("output"));
  }
  void run_to_death(const std::string& victim, const std::string& dies) {
    const auto process = start(victim, dies);
    EXPECT_TRUE(comes_true([&] { return !process->running(); })) << output();
    EXPECT_THAT(output(), HasSubstr("killed"));
  }
  [[nodiscard]] bool reaches(std::size_t effects) const {
    return comes_true([&] { return payloads().size() >= effects; });
  }
  [[nodiscard]] std::string output() const {
    std::ifstream file(folder_.file("output"));
    return {std::istreambuf_iterator<char>(file), {}};
  }
  [[nodiscard]] Texts column(const std::string& sql) const { return database_.column(sql); }
  [[nodiscard]] Texts payloads() const { return column("SELECT payload FROM effects ORDER BY n"); }

 private:
  TemporaryFolder folder_{"receiver"};
  ServiceDatabase database_ = ConsumerConformance::GetParam().make_database();
  Texts program_;
};

TEST_P(ConsumerConformance, What_the_publisher_sent_is_decoded_unchanged) {
  auto sent = event_of_order("Zoë 100%", std::string("\0\xff\r\n", 4) + std::string(200'000, 'x'));
  sent.aggregate_version = 7;
  sent.headers = {{"traceparent", "00-ab-cd-01"}};
  publish_confirmed(*harness_->publisher(), {sent});

  const auto event = must(decode_message(Member(*harness_).await(sent.payload)));

  EXPECT_EQ(event->id, sent.id.value().to_string());
  EXPECT_EQ(event->type, sent.type);
  EXPECT_EQ(event->aggregate, sent.aggregate);
  EXPECT_EQ(event->aggregate_version, 7);
  EXPECT_EQ(event->content_type, sent.content_type);
  EXPECT_EQ(event->headers.at("traceparent"), "00-ab-cd-01");
}

TEST_P(ConsumerConformance, F164_a_poll_stays_within_its_room_and_keeps_the_order) {
  publish(*harness_, {"a", "b", "c", "d", "e"});
  Member member(*harness_);
  const auto poll_until = [&](std::size_t count, Room room) {
    for (const auto deadline = soon(); member.bodies().size() < count && !deadline.passed();)
      EXPECT_LE(member.poll(room), 1U);
  };

  poll_until(2, {1, many_bytes});
  EXPECT_EQ(member.poll({0, many_bytes}), 0U);
  EXPECT_EQ(member.poll({5, 0}), 0U);
  poll_until(5, {5, 1});

  EXPECT_THAT(member.bodies(), ElementsAre("a", "b", "c", "d", "e"));
}

TEST_P(ConsumerConformance, The_next_member_begins_at_the_first_unacknowledged_message) {
  publish(*harness_, {"a", "b", "c"});
  {
    Member first(*harness_);
    first.acknowledge(first.await("c").tag);
    first.acknowledge(first.await("a").tag);
  }
  Member second(*harness_);

  second.await("b");

  EXPECT_EQ(second.bodies().front(), "b");
}

TEST_P(ConsumerConformance, F159_a_stale_or_repeated_tag_acknowledges_nothing_and_breaks_nothing) {
  publish(*harness_, {"a", "b"});
  {
    Member member(*harness_);
    const auto stale = member.await("b").tag;
    member->close(soon());
    member.open();
    EXPECT_NE(member.await("b").tag, stale);

    member.acknowledge(stale);
    member.acknowledge(member.await("a").tag);
    member.acknowledge(member.await("a").tag);

    publish(*harness_, {"c"});
    member.await("c");
  }
  EXPECT_NO_THROW(Member(*harness_).await("b"));
}

TEST_P(ConsumerConformance, Wake_ends_a_poll_and_cut_ends_everything) {
  Member member(*harness_);
  const auto deadline = soon();
  member->wake();
  EXPECT_TRUE(must(member->poll({1, 1}, deadline))->empty());

  const std::jthread cutter([&] { member->cut(); });
  while (member->poll({1, 1}, deadline).ok() && !deadline.passed()) {
  }

  EXPECT_FALSE(deadline.passed());
  EXPECT_FALSE(member->open(prefetch, soon()).ok());
}

TEST_P(ConsumerConformance, One_that_is_not_open_says_so_and_may_be_closed) {
  const auto consumer = harness_->consumer();
  consumer->close(soon());
  EXPECT_FALSE(consumer->poll({1, 1}, moment()).ok());
}

TEST_P(ConsumerConformance, As_a_source_of_tasks_it_gives_tickets_and_refuses_the_rest) {
  auto task = event_of_order("1", "");
  const auto id = task.id.value().to_string();
  task.type = "ship_order";
  task.payload = R"({"outbox_event_id":")" + id + R"(","outbox_delivery_id":")" + id +
                 R"(","outbox_dispatch_id":")" + id + R"("})";
  publish_confirmed(*harness_->publisher(), {event_of_order("1", "no task"), task});
  const auto source = make_task_source(harness_->consumer());
  (void)must(source->open(1, soon()));

  TicketBatch batch;
  bool refused = false;
  for (const auto deadline = soon(); batch.tickets.empty() && !deadline.passed();) {
    batch = must(source->poll(deadline)).value();
    refused = refused || !batch.refused.empty();
  }

  EXPECT_TRUE(refused);
  ASSERT_EQ(batch.tickets.size(), 1U);
  EXPECT_EQ(batch.tickets[0].job, "ship_order");
  EXPECT_EQ(batch.tickets[0].dispatch_id.value().to_string(), id);
  EXPECT_TRUE(source->acknowledge({&batch.tickets[0].tag, 1}).ok());
  source->close(soon());
}

/// Returns the effects that the killed process has left.
Texts kill_and_recover(ConsumerHarness& harness, const std::string& point) {
  Service service(harness);
  publish(harness, {"a", "b"});
  service.run_to_death("b", point);
  auto left = service.payloads();
  EXPECT_EQ(service.column("SELECT 1 FROM inbox_receipts").size(), left.size());

  const auto successor = service.start();
  EXPECT_TRUE(service.reaches(2)) << service.output();
  publish(harness, {"c"});
  EXPECT_TRUE(service.reaches(3)) << service.output();

  EXPECT_THAT(service.payloads(), ElementsAre("a", "b", "c"));
  EXPECT_THAT(service.column("SELECT id FROM inbox_messages WHERE status = 'failed'"), IsEmpty());
  return left;
}

TEST_P(ConsumerConformance, F138_killed_between_receipt_and_effect_the_effect_happens_once) {
  EXPECT_THAT(kill_and_recover(*harness_, "before_effect"), ElementsAre("a"));
}

TEST_P(ConsumerConformance, F138_killed_between_effect_and_commit_the_effect_happens_once) {
  EXPECT_THAT(kill_and_recover(*harness_, "before_commit"), ElementsAre("a"));
}

TEST_P(ConsumerConformance,
       F138_killed_between_commit_and_acknowledgement_the_effect_happens_once) {
  EXPECT_THAT(kill_and_recover(*harness_, "before_ack"), ElementsAre("a", "b"));
}

TEST_P(ConsumerConformance, F165_a_message_that_kills_its_receiver_becomes_a_dead_letter) {
  Service service(*harness_);
  publish(*harness_, {"killer"});
  const auto dead_letters = [&] {
    return service.column("SELECT failure_code FROM inbox_messages WHERE status = 'failed'");
  };

  // One crash before it is suspected, and one for each of its two attempts.
  int crashes = 0;
  for (; crashes <= 3; ++crashes) {
    const auto process = service.start("killer", "before_commit");
    ASSERT_TRUE(comes_true([&] {
      return !process->running() || service.output().find("receiver_crashed") != std::string::npos;
    })) << service.output();
    if (process->running()) break;
  }

  EXPECT_GE(crashes, 2);
  EXPECT_THAT(dead_letters(), Contains("receiver_crashed")) << service.output();
  EXPECT_THAT(service.payloads(), IsEmpty());
}

TEST_P(ConsumerConformance, Two_receivers_keep_the_order_of_each_aggregate_when_one_is_killed) {
  const Texts orders = {"1", "2", "3", "4"};
  const Texts steps = {"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l"};
  std::vector<Event> events;
  for (const auto& step : steps) {
    for (const auto& order : orders)
      events.push_back(event_of_order(order, order + step));
  }
  Service service(*harness_);
  // Whichever commits this event dies of it, with later ones in its hands.
  const auto one = service.start("2f", "before_ack");
  const auto other = service.start("2f", "before_ack");

  publish_confirmed(*harness_->publisher(), events);

  ASSERT_TRUE(service.reaches(events.size())) << service.output();
  EXPECT_TRUE(comes_true([&] { return one->running() != other->running(); }));
  for (const auto& order : orders) {
    const auto effects = service.column(
        "SELECT substr(payload, 2) FROM effects WHERE aggregate = '" + order + "' ORDER BY n");
    EXPECT_EQ(effects, steps) << "order " << order;
  }
}

}  // namespace

ServiceDatabase sqlite_service_database() {
  const auto folder = std::make_shared<TemporaryFolder>("service");
  const EffectLog log(folder->file("app.db"));
  log.create();
  return {log.path(), [folder, log](const std::string& sql) { return log.column(sql); }};
}

Event event_of_order(const std::string& order, const std::string& payload) {
  static const auto random = system_random();
  static IdGenerator ids(system_clock(), *random);
  Event event;
  event.id = EventId(ids.next());
  event.aggregate = Aggregate{"order", order};
  event.type = "order.changed";
  event.payload = payload;
  event.content_type = "text/plain";
  event.created_at = system_clock().wall();
  return event;
}

void publish_confirmed(Publisher& publisher, const std::vector<Event>& events) {
  static std::uint64_t attempts = 0;
  for (const auto& event : events) {
    ASSERT_TRUE(comes_true([&] {
      Message message;
      message.attempt = AttemptId(++attempts);
      message.event = std::make_shared<const Event>(event);
      message.timeout = process_patience;
      if (!publisher.submit({&message, 1}, soon())) return false;
      std::vector<MessageOutcome> outcomes;
      while (outcomes.empty())
        outcomes = publisher.poll(soon());
      return outcomes[0].outcome.kind == OutcomeKind::confirmed;
    }));
  }
}

void ConsumerConformance::SetUp() {
  harness_ = GetParam().make();
  if (harness_) return;
  // NOLINTNEXTLINE(concurrency-mt-unsafe)
  if (std::getenv("CI") != nullptr) FAIL() << "a server is not installed";
  GTEST_SKIP() << "a server is not installed";
}

}  // namespace postrider::testing
