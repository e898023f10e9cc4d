#include "connectors/common/envelope.hpp"

#include <gtest/gtest.h>

#include "connectors/common/message_limits.hpp"

namespace postrider::publisher {
namespace {

Event versioned_order() {
  Event event;
  event.seq = Seq(42);
  event.aggregate = Aggregate{"order", "17"};
  event.type = "order.placed";
  event.headers = {{"tenant", "north"}};
  return event;
}

Headers transport_headers(const Event& event) {
  return publisher::wrap(event, {}, publisher::amqp_binding).headers;
}

TEST(TransportHeaders, AddSeqAndAggregateToTheEventsOwn) {
  EXPECT_EQ(transport_headers(versioned_order()), (Headers{{"tenant", "north"},
                                                           {"postrider-seq", "42"},
                                                           {"postrider-aggregate-type", "order"},
                                                           {"postrider-aggregate-id", "17"}}));
}

TEST(TransportHeaders, AReservedNameIsOurs) {
  Event event = versioned_order();
  event.headers = {{"postrider-seq", "1"}, {"postrider-aggregate-id", "forged"}};
  event.aggregate.reset();
  EXPECT_EQ(transport_headers(event), (Headers{{"postrider-seq", "42"}}));
}

TEST(MessageLimits, NameBothNumbers) {
  EXPECT_TRUE(check_bytes("The payload", 8, 8).ok());
  const auto over = check_bytes("The payload", 9, 8);
  ASSERT_FALSE(over.ok());
  EXPECT_EQ(over.error().code, ErrorCode::limit_exceeded);
  EXPECT_EQ(over.error().disposition, Disposition::reject);
  EXPECT_NE(over.error().message.find("The payload has 9 bytes"), std::string::npos);
  EXPECT_NE(over.error().message.find("at most 8"), std::string::npos);
}

}  // namespace
}  // namespace postrider::publisher
