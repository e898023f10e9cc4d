#include "features/inbox/receiver_suite.hpp"

#include <atomic>
#include <optional>
#include <stdexcept>

#include <gmock/gmock.h>

#include "features/inbox/running_receiver.hpp"
#include "features/inbox/scripted_broker.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using Texts = std::vector<std::string>;

const Error try_later{ErrorCode::unavailable, Disposition::retry, "later", "test", ""};
const Error never{ErrorCode::invalid_argument, Disposition::reject, "never", "test", ""};
const Operator ada{"ada", "looked into it"};

Deadline soon() {
  return Deadline::after(process_patience);
}

class Receiving : public ::testing::Test {
 protected:
  void SetUp() override {
    database_ = make_receiver_database(ReceiverDatabase::Server::shared);
    if (database_) {
      operations_ = database_->operations();
    } else if (!IsSkipped()) {
      FAIL() << "there is no database";
    }
  }

  /// The handler succeeds, except that `for_a1` answers for the event A1.
  void start(const std::function<Result<void>()>& for_a1 = [] { return Result<void>(); }) {
    receiver_.emplace(options_, broker_.consumer(),
                      database_->stores([=, this](const ReceivedEvent& event) {
                        if (event.id != "A1") return Result<void>();
                        ++calls_;
                        return for_a1();
                      }));
  }
  void send(const Texts& names) {
    for (const auto& name : names)
      broker_.send(message_named(name));
  }
  void await_acknowledgements() {
    EXPECT_TRUE(comes_true([&] { return broker_.acknowledged == broker_.sent; }));
  }
  /// The effects, once there are `count` and everything is acknowledged.
  Texts effects(std::uint64_t count) {
    EXPECT_TRUE(receiver_->reaches(&ReceiverCounts::processed, count));
    await_acknowledgements();
    return database_->column("SELECT payload FROM effects ORDER BY n");
  }
  std::vector<InboxEntry> entries(const InboxFilter& filter = {}) {
    return operations_->list(filter, soon()).value();
  }
  /// "id status code attempts" of each stored message.
  Texts stored() {
    Texts lines;
    for (const auto& entry : entries()) {
      lines.push_back(entry.message_id + " " + std::string(to_string(entry.status)) + " " +
                      entry.failure_code + " " + std::to_string(entry.attempts));
    }
    return lines;
  }
  void await_progress_reports(std::size_t count) {
    const auto wanted = broker_.progress_reports + count;
    EXPECT_TRUE(comes_true([&] { return broker_.progress_reports >= wanted; }));
  }

  std::unique_ptr<ReceiverDatabase> database_;
  std::unique_ptr<InboxOperations> operations_;
  ReceiverOptions options_ = quick_options();
  ScriptedBroker broker_;
  std::atomic<int> calls_ = 0;  // of the handler with A1
  std::atomic<bool> mended_ = false;
  std::optional<RunningReceiver> receiver_;
};

TEST_F(Receiving, F160_poison_is_retried_by_our_schedule_and_halts_only_its_aggregate) {
  start([&] { return mended_ ? Result<void>() : try_later; });
  send({"A1", "A2", "B1", "A3", "A1"});

  ASSERT_TRUE(receiver_->tells(NoticeKind::delivery_failed));
  EXPECT_THAT(effects(1), ElementsAre("B1"));
  EXPECT_EQ(calls_, 3);
  EXPECT_THAT(stored(),
              ElementsAre("A1 failed unavailable 3", "A2 pending behind 0", "A3 pending behind 0"));
  const auto backlog = operations_->backlog(soon()).value().at(0);
  EXPECT_EQ(backlog.pending, 2);
  EXPECT_EQ(backlog.failed, 1);

  mended_ = true;
  ASSERT_TRUE(operations_->retry(entries().at(0).id, ada, soon()).ok());
  EXPECT_THAT(effects(4), ElementsAre("B1", "A1", "A2", "A3"));
  EXPECT_THAT(stored(), IsEmpty());
  EXPECT_THAT(database_->column("SELECT action FROM postrider_audit WHERE who = 'ada'"),
              ElementsAre("inbox_retry"));
}

TEST_F(Receiving, A_retry_waits_for_its_delay_and_outlives_the_receiver) {
  options_.retry_delays = {std::chrono::hours(2)};
  start([] { return try_later; });
  send({"A1"});
  await_acknowledgements();
  const auto entry = entries().at(0);
  EXPECT_EQ(
      std::chrono::round<std::chrono::minutes>(entry.available_at - entry.received_at).count(),
      120);

  start();
  send({"A2", "B1"});

  EXPECT_THAT(effects(1), ElementsAre("B1"));
  EXPECT_THAT(stored(), ElementsAre("A1 pending unavailable 1", "A2 pending behind 0"));
}

TEST_F(Receiving, A_discarded_message_frees_its_line_and_stays_discarded) {
  options_.versions = VersionPolicy::reject;
  start([]() -> Result<void> { throw std::runtime_error("card 4711"); });
  send({"A1", "A2"});
  await_acknowledgements();
  const auto dead = entries({"billing", InboxStatus::failed}).at(0).id;
  const auto waiting = entries({"", std::nullopt, dead}).at(0).id;
  EXPECT_THAT(entries({"other", std::nullopt}), IsEmpty());

  EXPECT_EQ(operations_->discard(waiting, ada, soon()).error().code, ErrorCode::invalid_argument);
  EXPECT_TRUE(operations_->discard(dead, ada, soon()).ok());
  EXPECT_EQ(operations_->discard(dead, ada, soon()).error().code, ErrorCode::not_found);
  send({"A1"});

  EXPECT_THAT(effects(1), ElementsAre("A2"));
  EXPECT_THAT(stored(), IsEmpty());
}

TEST_F(Receiving, Without_halting_an_aggregate_goes_on_behind_its_dead_letter) {
  options_.halt_on_failure = false;
  start([] { return try_later; });
  send({"A1", "A2"});

  EXPECT_THAT(effects(1), ElementsAre("A2"));
  EXPECT_THAT(stored(), ElementsAre("A1 failed unavailable 3"));
}

TEST_F(Receiving, A_serialization_failure_is_never_poison) {
  options_.retry_delays = {};
  start([&] {
    return calls_ > 10 ? Result<void>()
                       : Error{ErrorCode::conflict, Disposition::retry, "again", "test", "40001"};
  });
  send({"A1", "A2"});

  EXPECT_THAT(effects(2), ElementsAre("A1", "A2"));
}

TEST_F(Receiving, G17_a_reused_id_and_a_message_without_one_are_kept_byte_for_byte) {
  auto copy = message_named("A1");
  copy.headers["x-delivery-count"] = "1";
  auto impostor = message_named("A1");
  impostor.body = "other";
  IncomingMessage stranger;
  stranger.body = stranger.key = std::string("\0\xff'\\:", 5);
  stranger.headers = {{stranger.body, "12:"}, {"empty", ""}};
  start();

  for (const auto& message : {message_named("A1"), copy, impostor, stranger, message_named("A2")})
    broker_.send(message);

  EXPECT_THAT(effects(2), ElementsAre("A1", "A2"));
  EXPECT_THAT(stored(), ElementsAre("A1 failed content_conflict 0",
                                    ::testing::EndsWith("failed undecodable 0")));
  const auto kept = operations_->get(entries().at(1).id, soon()).value().message;
  EXPECT_EQ(kept.body, stranger.body);
  EXPECT_EQ(kept.key, stranger.key);
  EXPECT_EQ(kept.headers, stranger.headers);
}

TEST_F(Receiving, Early_versions_wait_for_the_missing_one) {
  options_.versions = VersionPolicy::wait;
  options_.retry_delays = {std::chrono::hours(1)};
  start();

  send({"A3", "A4", "A2", "A1"});

  EXPECT_THAT(effects(4), ElementsAre("A1", "A2", "A3", "A4"));
}

TEST_F(Receiving, Unexpected_versions_are_rejected_until_a_person_overrules_that) {
  options_.versions = VersionPolicy::reject;
  start();
  send({"A1", "A01", "A2", "A4", "A5"});
  EXPECT_THAT(effects(2), ElementsAre("A1", "A2"));
  EXPECT_THAT(stored(), ElementsAre("A01 failed version_stale 0", "A4 failed version_gap 0",
                                    "A5 pending behind 0"));

  ASSERT_TRUE(operations_->retry(entries().at(1).id, ada, soon()).ok());

  EXPECT_THAT(effects(4), ElementsAre("A1", "A2", "A4", "A5"));
}

TEST_F(Receiving, F164_while_the_database_is_down_nothing_is_taken_acknowledged_or_blamed) {
  database_ = make_receiver_database(ReceiverDatabase::Server::own);
  options_.prefetch = 10'000;
  options_.retry_delays = {};
  options_.poll_interval = std::chrono::hours(1);  // so that a message meets the outage
  start();
  send({"A1"});
  await_acknowledgements();

  database_->set_down(true);
  send({"A2"});
  ASSERT_TRUE(receiver_->tells(NoticeKind::store_failed));
  send({"A3", "A4"});
  await_progress_reports(3);
  EXPECT_EQ(broker_.delivered, 2U);
  EXPECT_EQ(broker_.acknowledged, 1U);
  database_->set_down(false);

  EXPECT_THAT(effects(4), ElementsAre("A1", "A2", "A3", "A4"));
  EXPECT_TRUE(receiver_->tells(NoticeKind::store_recovered));
}

TEST_F(Receiving, F162_progress_is_reported_while_a_handler_runs_and_a_stop_waits_for_it) {
  start([&] { return comes_true([&] { return mended_.load(); }) ? Result<void>() : never; });
  send({"A1", "A2"});
  ASSERT_TRUE(comes_true([&] { return calls_ == 1; }));

  receiver_->request_stop();
  await_progress_reports(3);
  EXPECT_EQ(broker_.acknowledged, 0U);
  mended_ = true;
  receiver_.reset();

  EXPECT_EQ(broker_.acknowledged, 1U);
  EXPECT_THAT(database_->column("SELECT payload FROM effects"), ElementsAre("A1"));
}

TEST_F(Receiving, F137_two_receivers_with_the_same_messages_make_each_effect_once_and_in_order) {
  options_.concurrency = 2;
  ScriptedBroker second_broker;
  const RunningReceiver second(options_, second_broker.consumer(),
                               database_->stores([](const auto&) { return Result<void>(); }));
  start();

  for (const std::string name : {"A1", "B1", "A2", "B2", "A3", "B3", "A4", "B4"}) {
    auto message = message_named(name);
    broker_.send(message);
    message.redelivered = true;
    second_broker.send(message);
  }

  await_acknowledgements();
  ASSERT_TRUE(comes_true([&] { return second_broker.acknowledged == 8; }));
  ASSERT_TRUE(comes_true([&] { return entries().empty(); }));
  EXPECT_THAT(database_->column("SELECT payload FROM effects ORDER BY substr(payload, 1, 1), n"),
              ElementsAre("A1", "A2", "A3", "A4", "B1", "B2", "B3", "B4"));
}

TEST_F(Receiving, Bad_options_and_a_missing_table_end_the_start) {
  database_->column("ALTER TABLE inbox_messages RENAME TO away");
  const auto failure_with = [&](const ReceiverOptions& options) {
    NoticeLog notices;
    return Receiver(options, broker_.consumer(), database_->stores({}), notices)
        .run({})
        .error()
        .code;
  };

  EXPECT_EQ(failure_with({}), ErrorCode::config_invalid);
  EXPECT_EQ(failure_with(options_), ErrorCode::schema_mismatch);
}

}  // namespace
}  // namespace postrider::testing
