#include "connectors/common/envelope.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace postrider::publisher {
namespace {

using namespace std::string_literals;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

const std::string id = "00000000-0000-0000-0000-000000000000";
const FormatOptions binary{MessageFormat::cloudevents, "/shop"};
const FormatOptions structured{MessageFormat::cloudevents_structured, "/shop"};

Event order_placed(std::string payload = "{}", std::string content_type = "application/json") {
  Event event;
  event.seq = Seq(42);
  event.aggregate = Aggregate{"order", "7"};
  event.type = "order.placed";
  event.payload = std::move(payload);
  event.content_type = std::move(content_type);
  return event;
}

std::string document_of(const Event& event) {
  return wrap(event, structured, kafka_binding).document.value();
}

TEST(Envelope, PlainIsThePayloadWithTheRestInHeaders) {
  const auto event = order_placed();
  const auto envelope = wrap(event, {}, kafka_binding);
  EXPECT_EQ(envelope.body(event).data(), event.payload.data());
  EXPECT_EQ(envelope.attributes, Headers{});
  EXPECT_EQ(envelope.headers, (Headers{{"content-type", "application/json"},
                                       {"postrider-aggregate-id", "7"},
                                       {"postrider-aggregate-type", "order"},
                                       {"postrider-id", id},
                                       {"postrider-seq", "42"},
                                       {"postrider-type", "order.placed"}}));
}

TEST(Envelope, BinaryModeHasTheAttributesAsHeaders) {
  EXPECT_EQ(wrap(order_placed(), binary, kafka_binding).attributes,
            (Headers{{"ce_id", id},
                     {"ce_partitionkey", "order/7"},
                     {"ce_sequence", "0000000000000000042"},
                     {"ce_source", "/shop"},
                     {"ce_specversion", "1.0"},
                     {"ce_subject", "order/7"},
                     {"ce_time", "1970-01-01T00:00:00.000000Z"},
                     {"ce_type", "order.placed"}}));
}

TEST(Envelope, EachBindingNamesAndEncodesAttributesInItsOwnWay) {
  auto event = order_placed();
  event.type = "5% \"é\"";
  EXPECT_EQ(wrap(event, binary, amqp_binding).attributes.at("cloudEvents_type"), event.type);
  EXPECT_EQ(wrap(event, binary, http_binding).attributes.at("ce-type"), "5%25%20%22%C3%A9%22");
  EXPECT_FALSE(wrap(event, binary, http_binding).attributes.contains("ce-datacontenttype"));
  EXPECT_TRUE(wrap(event, binary, nats_binding).attributes.contains("ce-datacontenttype"));
}

TEST(Envelope, AWriterCannotForgeTheId) {
  auto event = order_placed();
  event.headers = {{"ce_id", "forged"}, {"postrider-id", "forged"}};
  const auto envelope = wrap(event, binary, kafka_binding);
  EXPECT_FALSE(envelope.headers.contains("ce_id"));
  EXPECT_EQ(envelope.headers.at("postrider-id"), id);
}

TEST(Envelope, StructuredModeEmbedsJsonByteForByte) {
  const auto event = order_placed(R"({"b": 12345678901234567890123, "a": 1.10})");
  const auto envelope = wrap(event, structured, kafka_binding);
  EXPECT_EQ(envelope.headers.at("content-type"), "application/cloudevents+json");
  EXPECT_EQ(envelope.body(event),
            R"({"datacontenttype":"application/json","id":")" + id +
                R"(","partitionkey":"order/7","sequence":"0000000000000000042","source":"/shop",)"
                R"("specversion":"1.0","subject":"order/7","time":"1970-01-01T00:00:00.000000Z",)"
                R"("type":"order.placed","data":{"b": 12345678901234567890123, "a": 1.10}})");
}

TEST(Envelope, StructuredModeGoesByTheContentType) {
  EXPECT_THAT(document_of(order_placed("1", "Application/LD+JSON; v=1")), EndsWith(R"("data":1})"));
  EXPECT_THAT(document_of(order_placed("1", "text/plain")), EndsWith(R"("data_base64":"MQ=="})"));
  EXPECT_THAT(document_of(order_placed("")), EndsWith(R"("type":"order.placed"})"));
}

TEST(Envelope, APayloadThatOnlyClaimsToBeJsonCannotBreakTheDocument) {
  for (const auto& payload : {R"(1,"id":"x")"s, "{"s, "1\0,"s, "\xEF\xBB\xBF{}"s, "\"\xFF\""s}) {
    EXPECT_THAT(document_of(order_placed(payload)), Not(HasSubstr(R"("data":)")));
  }
}

TEST(Envelope, DebeziumHasTheIdAsItsOnlyHeaderAndTheAggregateIdAsKey) {
  const auto event = order_placed();
  EXPECT_EQ(wrap(event, {MessageFormat::debezium}, kafka_binding).headers, (Headers{{"id", id}}));
  EXPECT_EQ(partition_key(event, MessageFormat::debezium), "7");
  EXPECT_EQ(partition_key(event, MessageFormat::plain), "order/7");
  EXPECT_EQ(partition_key(Event{}, MessageFormat::plain), std::nullopt);
}

TEST(Envelope, LeanHasTheIdAndTheTypeAndAnyContentTypeButJson) {
  const FormatOptions lean{MessageFormat::lean};
  auto event = order_placed();
  event.aggregate_version = 3;
  event.headers = {{"postrider-seq", "1"}, {"postrider-id", "forged"}, {"content-type", "a/b"}};
  Headers expected{{"postrider-id", id}, {"postrider-type", "order.placed"}};
  EXPECT_EQ(wrap(event, lean, kafka_binding).headers, expected);
  EXPECT_EQ(partition_key(event, lean.kind), "order/7");

  event.content_type = expected["content-type"] = "application/avro";
  EXPECT_EQ(wrap(event, lean, kafka_binding).headers, expected);

  const auto with_own_fields = wrap(order_placed(), lean, amqp_binding);
  EXPECT_EQ(with_own_fields.headers, Headers());
  EXPECT_EQ(with_own_fields.content_type, "application/json");
}

TEST(Envelope, TheTraceContextIsUnchangedInEveryFormat) {
  auto event = order_placed();
  event.headers = {{"traceparent", "not even valid"}, {"tracestate", "a=1, b=2"}};
  for (const auto format : message_formats) {
    EXPECT_THAT(wrap(event, {format}, kafka_binding).headers,
                ::testing::IsSupersetOf(event.headers));
  }
  EXPECT_THAT(document_of(event), HasSubstr(R"("tracestate":"a=1, b=2")"));
}

TEST(Envelope, ASourceMustBeAUriReference) {
  std::vector<std::string> faults;
  check_format(binary, faults);
  EXPECT_EQ(faults.size(), 0U);
  for (const auto& source : {""s, "my shop"s, std::string(256, 'x')}) {
    check_format({MessageFormat::cloudevents, source}, faults);
  }
  EXPECT_EQ(faults.size(), 3U);
}

}  // namespace
}  // namespace postrider::publisher
