#include <postrider/consumer/amqp.hpp>

#include <atomic>
#include <optional>

#include <gmock/gmock.h>

#include <postrider/publisher/amqp.hpp>

#include "features/inbox/consumer_suite.hpp"
#include "features/inbox/effect_log.hpp"
#include "features/inbox/running_receiver.hpp"
#include "stores/mariadb_database.hpp"
#include "stores/postgres_database.hpp"
#include "support/servers/chaos_proxy.hpp"
#include "support/servers/need_rabbitmq.hpp"
#include "support/servers/rabbitmq_server.hpp"
#include "support/servers/rabbitmq_session.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;

const std::string queue = "postrider.test.consumer";

RabbitmqSession session() {
  return RabbitmqSession(shared_rabbitmq().ports().amqp);
}

AmqpSourceOptions source_at(const std::string& url) {
  AmqpSourceOptions options;
  options.url = url;
  options.queue = queue;
  options.connect_timeout = process_patience;
  return options;
}

class AmqpHarness final : public ConsumerHarness {
 public:
  explicit AmqpHarness(const QueueArguments& arguments = {}) {
    session().declare_queue(queue, arguments);
  }
  ~AmqpHarness() override { session().delete_queue(queue); }

  std::unique_ptr<Publisher> publisher() override {
    AmqpOptions options;
    options.url = url_;
    options.routing_key = queue;
    return make_amqp_publisher(options);
  }
  std::unique_ptr<Consumer> consumer() override { return make_amqp_consumer(source_at(url_)); }
  std::vector<std::string> program() override {
    return {POSTRIDER_TEST_BIN_DIR "/amqp-receiver", url_, queue};
  }

 private:
  std::string url_ = shared_rabbitmq().url();
};

std::unique_ptr<ConsumerHarness> make_harness() {
  return why_no_rabbitmq().empty() ? std::make_unique<AmqpHarness>() : nullptr;
}

INSTANTIATE_TEST_SUITE_P(Amqp, ConsumerConformance,
                         ::testing::Values(ConsumerBackend{"classic", make_harness}),
                         ::testing::PrintToStringParamName());

#ifdef WITH_DATABASE_SERVERS
template <class Database>
ConsumerBackend with_inbox_in(const std::string& kind, std::string (*why_missing)()) {
  const auto make_database = [kind] {
    const auto database = std::make_shared<Database>();
    const auto column = [database](const std::string& sql) {
      return database->open_session()->rows(sql);
    };
    column("CREATE TABLE effects (n SERIAL, aggregate TEXT, payload TEXT)");
    return ServiceDatabase{
        kind + " " + std::to_string(database->server().port()) + " " + database->name(), column};
  };
  return {kind, [=] { return why_missing().empty() ? make_harness() : nullptr; }, make_database};
}

INSTANTIATE_TEST_SUITE_P(
    AmqpWithInboxIn, ConsumerConformance,
    ::testing::Values(with_inbox_in<PostgresDatabase>("postgres", why_no_postgres),
                      with_inbox_in<MariadbDatabase>("mariadb", why_no_mariadb)),
    ::testing::PrintToStringParamName());
#endif

TEST(AmqpConsumer, A_second_member_stands_by_on_every_kind_of_queue_unless_order_is_off) {
  need_rabbitmq();
  if (IsSkipped() || HasFailure()) return;
  const auto bodies_of = [](Consumer& member, milliseconds patience) {
    std::string bodies;
    const auto batch = member.poll({1, 1000}, Deadline::after(patience)).value();
    for (const auto& message : batch.messages)
      bodies += message.body;
    return bodies;
  };
  const auto opened = [](bool ordered) {
    auto options = source_at(shared_rabbitmq().url());
    options.ordered = ordered;
    auto member = make_amqp_consumer(options);
    EXPECT_TRUE(member->open(1, Deadline::after(process_patience)).ok());
    return member;
  };
  for (const auto& arguments : std::vector<QueueArguments>{
           {}, {{"x-queue-type", "quorum"}}, {{"x-single-active-consumer", "true"}}}) {
    AmqpHarness harness(arguments);
    publish_confirmed(*harness.publisher(), {event_of_order("1", "a"), event_of_order("1", "b")});
    const auto active = opened(true);
    EXPECT_EQ(bodies_of(*active, process_patience), "a");
    const auto standby = opened(true);
    EXPECT_EQ(bodies_of(*standby, milliseconds(600)), "");
    EXPECT_TRUE(standby->stands_by() && !active->stands_by());
    if (arguments.empty()) {
      EXPECT_EQ(bodies_of(*opened(false), process_patience), "b");
    }

    active->close(Deadline::after(process_patience));

    EXPECT_EQ(bodies_of(*standby, process_patience), "a");
    standby->close(Deadline::after(process_patience));
  }
}

class AmqpReceiver : public ::testing::Test {
 protected:
  void SetUp() override {
    need_rabbitmq();
    if (IsSkipped() || HasFailure()) return;
    log_.create();
    publish_confirmed(*harness_.emplace().publisher(),
                      {event_of_order("1", "a"), event_of_order("2", "b")});
  }
  InboxStoreFactory stores(EventHandler<sqlite3> handler) {
    return sqlite_inbox_store([this] { return log_.connect(); }, std::move(handler));
  }

  TemporaryFolder folder_{"receiver"};
  EffectLog log_{folder_.file("app.db")};
  std::optional<AmqpHarness> harness_;
};

TEST_F(AmqpReceiver, F159_after_a_cut_during_the_handler_the_redelivery_is_a_duplicate) {
  ChaosProxy proxy(shared_rabbitmq().ports().amqp);
  std::atomic<bool> entered = false;
  std::atomic<bool> released = false;
  const auto held_handler = [&](sqlite3* database, const ReceivedEvent& event) {
    entered = true;
    EXPECT_TRUE(comes_true([&] { return released.load(); }));
    return EffectLog::write(database, event);
  };
  const auto source = source_at("amqp://127.0.0.1:" + std::to_string(proxy.port()));
  const RunningReceiver receiver(quick_options(), make_amqp_consumer(source), stores(held_handler));
  ASSERT_TRUE(comes_true([&] { return entered.load(); }));

  proxy.tell("both reset");
  EXPECT_TRUE(receiver.tells(NoticeKind::source_recovered));
  released = true;

  EXPECT_TRUE(receiver.reaches(&ReceiverCounts::duplicates, 1));
  EXPECT_TRUE(receiver.reaches(&ReceiverCounts::processed, 2));
  EXPECT_THAT(log_.payloads(), ElementsAre("a", "b"));
}

TEST_F(AmqpReceiver, F160_poison_leaves_the_queue_and_is_not_requeued) {
  std::atomic<int> calls = 0;
  const auto failing = [&](sqlite3*, const ReceivedEvent&) {
    ++calls;
    return Error{ErrorCode::timeout, Disposition::retry, "later", "test", ""};
  };

  EXPECT_TRUE(RunningReceiver(quick_options(), harness_->consumer(), stores(failing))
                  .reaches(&ReceiverCounts::failed, 2));

  EXPECT_EQ(calls, 6);
  EXPECT_EQ(session().ready(queue), 0U);
  EXPECT_THAT(log_.column("SELECT attempts FROM inbox_messages"), ElementsAre("3", "3"));
}

TEST_F(AmqpReceiver, A_missing_queue_ends_the_start) {
  auto source = source_at(shared_rabbitmq().url());
  source.queue = "postrider.test.nowhere";
  NoticeLog notices;
  Receiver receiver(quick_options(), make_amqp_consumer(source), stores(EffectLog::write), notices);

  EXPECT_EQ(receiver.run({}).error().code, ErrorCode::not_found);
}

}  // namespace
}  // namespace postrider::testing
