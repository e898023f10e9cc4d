// NATS JetStream and Redis Streams against the suite of consumers, and their own faults.

#include <gmock/gmock.h>

#include <postrider/publisher/nats.hpp>
#include <postrider/publisher/redis.hpp>

#include "features/inbox/consumer_suite.hpp"
#include "features/inbox/stream_members.hpp"
#include "support/patience.hpp"
#include "support/servers/nats_server.hpp"
#include "support/servers/need_server.hpp"
#include "support/servers/redis_server.hpp"

namespace postrider::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr const char* receiver = POSTRIDER_TEST_BIN_DIR "/streams-receiver";
constexpr milliseconds never{600'000};
constexpr milliseconds briefly{100};

Deadline soon() {
  return Deadline::after(std::chrono::minutes(1));
}

class NatsGroup final : public ConsumerHarness {
 public:
  NatsGroup() {
    server.add_stream("order");
    create(milliseconds(500), "");
  }
  std::unique_ptr<Publisher> publisher() override {
    options.url = server.url();
    options.subject = "order.{type}";
    return make_nats_publisher(options);
  }
  std::unique_ptr<Consumer> consumer() override { return nats_member(server.url()); }
  std::vector<std::string> program() override { return {receiver, server.url()}; }
  void remove() const { server.api("CONSUMER.DELETE.order.readers"); }
  void recreate(milliseconds ack_wait, const std::string& more = "") const {
    remove();
    create(ack_wait, more);
  }
  /// It also updates the consumer that exists.
  void create(std::chrono::nanoseconds ack_wait, const std::string& more) const {
    server.api("CONSUMER.DURABLE.CREATE.order.readers",
               R"({"stream_name":"order","config":{"durable_name":"readers",)"
               R"("ack_policy":"explicit","ack_wait":)" +
                   std::to_string(ack_wait.count()) + more + "}}");
  }

  NatsServer server;
  NatsOptions options;
};

/// Members have the permissions that the documents name.
class RedisGroup final : public ConsumerHarness {
 public:
  RedisGroup() { server.call({"XGROUP", "CREATE", "events", "readers", "0", "MKSTREAM"}); }
  std::unique_ptr<Publisher> publisher() override {
    RedisOptions options;
    options.url = server.url();
    return make_redis_publisher(options);
  }
  std::unique_ptr<Consumer> consumer() override { return redis_member(url); }
  std::vector<std::string> program() override { return {receiver, url}; }

  RedisServer server{
      "user reader on >pw ~events +eval +xread +xreadgroup +xack +xpending +xclaim +xautoclaim "
      "+xinfo +xgroup"};
  const std::string url = "redis://reader:pw@" + server.address();
};

template <class Group>
std::unique_ptr<Group> make_group() {
  return need_server(decltype(Group::server)::program) ? std::make_unique<Group>() : nullptr;
}

INSTANTIATE_TEST_SUITE_P(Streams, ConsumerConformance,
                         ::testing::Values(ConsumerBackend{"nats", make_group<NatsGroup>},
                                           ConsumerBackend{"redis", make_group<RedisGroup>}),
                         ::testing::PrintToStringParamName());

/// An open consumer that reports progress only when it is told to, and all that it has seen.
struct Reader {
  explicit Reader(std::unique_ptr<Consumer> member) : consumer(std::move(member)) {
    EXPECT_TRUE(consumer->open(10, soon()).ok());
  }
  void poll() {
    const auto batch = consumer->poll({1, 1000}, Deadline::after(milliseconds(20))).value();
    for (const auto& message : batch.messages) {
      messages.push_back(message);
      bodies.push_back(message.body);
    }
    revoked.insert(revoked.end(), batch.revoked.begin(), batch.revoked.end());
    vanished += batch.vanished;
  }
  IncomingMessage await(std::size_t count) {
    for (const auto deadline = soon(); messages.size() < count && !deadline.passed();)
      poll();
    return messages.at(count - 1);
  }
  bool fails() const {
    for (const auto deadline = soon(); !deadline.passed();) {
      if (!consumer->poll({1, 1}, deadline)) return true;
    }
    return false;
  }

  std::unique_ptr<Consumer> consumer;
  std::vector<IncomingMessage> messages;
  std::vector<std::string> bodies;
  std::vector<MessageTag> revoked;
  std::size_t vanished = 0;
};

template <class Group>
class GroupTest : public ::testing::Test {
 protected:
  void SetUp() override { group_ = make_group<Group>(); }
  void publish(const std::string& body) {
    publish_confirmed(*group_->publisher(), {event_of_order("1", body)});
  }

  /// Whether a member that reports progress keeps a message from a rival for longer than `timeout`.
  /// A stalled machine may lose a round, so there are several; without reports each would be lost.
  bool keeps_a_message_beyond(milliseconds timeout) {
    publish("slow");
    for (const auto deadline = soon(); !deadline.passed();) {
      Reader holder(group_->consumer());
      holder.await(1);
      Reader rival(group_->consumer());
      for (const auto end = Deadline::after(3 * timeout); !end.passed(); rival.poll())
        EXPECT_TRUE(holder.consumer->report_progress(soon()).ok());
      if (rival.messages.empty()) return true;
    }
    return false;
  }

  void expect_to_survive_a_restart() {
    publish("a");
    Reader reader(group_->consumer());
    reader.await(1);
    group_->server.restart();

    ASSERT_TRUE(reader.fails());
    ASSERT_TRUE(reader.consumer->open(10, soon()).ok());
    EXPECT_EQ(reader.await(2).body, "a");
  }

  std::unique_ptr<Group> group_;
};
using NatsConsumer = GroupTest<NatsGroup>;
using RedisConsumer = GroupTest<RedisGroup>;

TEST_F(NatsConsumer, F162_progress_keeps_a_message_beyond_ack_wait) {
  EXPECT_TRUE(keeps_a_message_beyond(milliseconds(500)));
}

TEST_F(NatsConsumer, F162_without_progress_it_comes_again_and_the_last_delivery_says_so) {
  group_->recreate(milliseconds(300), R"(,"max_deliver":2)");
  publish("a");

  const auto first = Reader(group_->consumer()).await(1);
  const auto second = Reader(group_->consumer()).await(1);

  EXPECT_FALSE(first.redelivered || first.last_delivery);
  EXPECT_TRUE(second.redelivered && second.last_delivery);
}

TEST_F(NatsConsumer, Nothing_new_is_read_while_the_messages_of_a_dead_client_are_pending) {
  group_->recreate(never);
  publish("a");
  Reader(group_->consumer()).await(1);
  publish("b");

  EXPECT_TRUE(Reader(group_->consumer()).consumer->poll({1, 1}, Deadline::after(briefly))->empty());
}

TEST_F(NatsConsumer, Of_two_members_that_start_together_one_reads_until_it_leaves) {
  group_->recreate(std::chrono::seconds(3));
  publish("a");
  publish("b");
  Reader one(nats_member(group_->server.url(), std::chrono::seconds(1)));
  Reader other(nats_member(group_->server.url(), std::chrono::seconds(1)));
  for (const auto deadline = soon(); one.bodies.size() + other.bodies.size() < 2;) {
    ASSERT_FALSE(deadline.passed());
    one.poll();
    other.poll();
  }
  auto& active = one.bodies.empty() ? other : one;
  auto& standby = one.bodies.empty() ? one : other;
  EXPECT_THAT(active.bodies, ElementsAre("a", "b"));

  const std::array tags{active.messages.at(0).tag, active.messages.at(1).tag};
  ASSERT_TRUE(active.consumer->acknowledge(tags, soon()).ok());
  active.consumer->close(soon());
  publish("c");

  EXPECT_EQ(standby.await(1).body, "c");
}

TEST_F(NatsConsumer, A_restart_is_reported_and_loses_nothing) {
  expect_to_survive_a_restart();
}

TEST_F(NatsConsumer, A_consumer_that_is_unsafe_or_deleted_is_named) {
  const auto refusal = [&] { return group_->consumer()->open(1, soon()).error().message; };
  group_->recreate(never, R"(,"ack_policy":"all")");
  EXPECT_THAT(refusal(), HasSubstr("ack_policy explicit"));
  group_->recreate(briefly);
  EXPECT_THAT(refusal(), HasSubstr("ack_wait"));
  group_->recreate(never, R"(,"headers_only":true)");
  EXPECT_THAT(refusal(), HasSubstr("headers_only"));
  group_->recreate(never);
  const Reader reader(group_->consumer());

  group_->remove();

  EXPECT_TRUE(reader.fails());
  EXPECT_THAT(refusal(), HasSubstr("no consumer of this name"));
}

TEST_F(NatsConsumer, A_consumer_that_becomes_headers_only_delivers_no_message) {
  const Reader reader(group_->consumer());
  group_->create(milliseconds(500), R"(,"headers_only":true)");

  publish_confirmed(*group_->publisher(), {event_of_order("1", "a")});

  EXPECT_TRUE(reader.fails());
}

TEST_F(NatsConsumer, Empty_headers_and_encoded_attributes_are_restored) {
  auto event = event_of_order("1", "a");
  event.headers = {{"empty", ""}, {"baggage", "a=%20"}};
  event.content_type = "text/plain; charset=utf-8";
  group_->options.format.kind = MessageFormat::cloudevents;
  publish_confirmed(*group_->publisher(), {event});

  const auto headers = Reader(group_->consumer()).await(1).headers;

  EXPECT_THAT(headers, ::testing::IsSupersetOf(event.headers));
  EXPECT_EQ(headers.at("ce-datacontenttype"), event.content_type);
}

TEST_F(RedisConsumer, F163_progress_keeps_an_entry_from_being_claimed) {
  EXPECT_TRUE(keeps_a_message_beyond(milliseconds(1000)));
}

TEST_F(RedisConsumer, F163_an_entry_claimed_from_a_living_member_is_revoked_and_not_taken_back) {
  publish("a");
  Reader frozen(redis_member(group_->url, never));
  const auto tag = frozen.await(1).tag;
  publish("b");
  Reader rival(redis_member(group_->url, briefly));
  EXPECT_TRUE(rival.await(1).redelivered);

  ASSERT_TRUE(frozen.consumer->report_progress(soon()).ok());
  frozen.poll();

  EXPECT_THAT(rival.bodies, ElementsAre("a"));
  EXPECT_THAT(frozen.revoked, ElementsAre(tag));
  EXPECT_THAT(frozen.bodies, ElementsAre("a"));
}

TEST_F(RedisConsumer, F163_a_pending_entry_that_was_deleted_is_counted_and_blocks_nothing) {
  group_->server.call({"XADD", "events", "1-1", "payload", "a"});
  Reader(group_->consumer()).await(1);
  group_->server.call({"XDEL", "events", "1-1"});
  publish("b");
  Reader next(redis_member(group_->url, briefly));

  EXPECT_EQ(next.await(1).body, "b");
  EXPECT_EQ(next.vanished, 1U);
  EXPECT_THAT(group_->server.call({"XPENDING", "events", "readers"}), Not(Contains("1-1")));
}

TEST_F(RedisConsumer, Reads_that_the_server_has_forgotten_are_neither_a_backlog_nor_a_loss) {
  for (const auto* const id : {"1-1", "1-2", "1-3"})
    group_->server.call({"XADD", "events", id, "payload", "a"});
  group_->server.call({"XGROUP", "SETID", "events", "readers", "1-3", "ENTRIESREAD", "1"});
  Reader reader(group_->consumer());
  publish("b");

  EXPECT_EQ(reader.await(1).body, "b");
  ASSERT_TRUE(comes_true([&] {
    reader.poll();
    return reader.consumer->lag(soon()).value() == 0;
  }));
  group_->server.call({"XTRIM", "events", "MAXLEN", "0"});
  publish("c");
  EXPECT_EQ(reader.await(2).body, "c");
  EXPECT_EQ(reader.vanished, 0U);
}

TEST_F(RedisConsumer, A_standby_gets_nothing_until_the_active_member_leaves_and_then_at_once) {
  publish("a");
  publish("b");
  Reader active(redis_member(group_->url, never));
  Reader standby(redis_member(group_->url, never));
  active.await(1);
  standby.poll();
  EXPECT_THAT(standby.bodies, IsEmpty());

  active.consumer->close(soon());

  standby.await(2);
  EXPECT_THAT(standby.bodies, ElementsAre("a", "b"));
}

TEST_F(RedisConsumer, Without_order_members_work_side_by_side) {
  publish("a");
  publish("b");
  Reader one(redis_member(group_->url, never, false));
  Reader other(redis_member(group_->url, never, false));

  EXPECT_EQ(one.await(1).body, "a");
  EXPECT_EQ(other.await(1).body, "b");
}

TEST_F(RedisConsumer, A_restart_is_reported_and_loses_nothing) {
  expect_to_survive_a_restart();
}

TEST_F(RedisConsumer, A_group_that_is_deleted_is_named) {
  const Reader reader(group_->consumer());

  group_->server.call({"DEL", "events"});

  EXPECT_TRUE(reader.fails());
  EXPECT_THAT(reader.consumer->open(1, soon()).error().message, HasSubstr("XGROUP CREATE"));
}

}  // namespace
}  // namespace postrider::testing
