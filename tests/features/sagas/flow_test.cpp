// Choreography: declared handlers, their manifests, and `postrider flow`.

#include <gmock/gmock.h>

#include <postrider/saga/choreography.hpp>
#include <postrider/sqlite.hpp>

#include "common/database.hpp"
#include "golden/golden.hpp"
#include "support/program.hpp"

namespace postrider::testing {
namespace {

struct OrderPaid {
  std::string order;
};
POSTRIDER_EVENT(OrderPaid, "order.paid", order)
struct Shipped {
  std::string order;
};
POSTRIDER_EVENT(Shipped, "parcel.shipped", order)
struct Delivered {
  std::string order;
};
POSTRIDER_EVENT(Delivered, "parcel.delivered", order)
struct Refunded {
  std::string order;
};
POSTRIDER_EVENT(Refunded, "order.refunded", order)

Flow<sqlite3*> shipping_flow() {
  const auto watchdog = expectation<Shipped, Delivered>("lost", 1, std::chrono::hours(48),
                                                        &Shipped::order, &Delivered::order);
  // [flow]
  const auto ship = [](sqlite3*, const OrderPaid& paid, const auto& emit) {
    return emit(Shipped{paid.order});
  };
  Flow<sqlite3*> flow("shipping");
  flow.on<OrderPaid, Shipped>(ship).undone_by<Refunded>().runs(watchdog);
  // [flow]
  return flow;
}

TEST(Choreography, a_reaction_is_written_with_its_cause_unless_the_chain_is_too_long) {
  const Workshop folder;
  examples::create_postrider_tables(folder.path("app.db"));
  examples::Database database(folder.path("app.db"));
  Event cause;
  cause.type = "order.paid";
  cause.aggregate = Aggregate{"order", "7"};
  cause.payload = R"({"order":"7"})";
  const auto handle = [&, db = database.handle()] {
    return unit_of_work(db,
                        [&](Outbox& outbox) { return shipping_flow().handle(db, outbox, cause); });
  };
  EXPECT_TRUE(handle().ok());
  cause.headers[flow_header::hops] = std::to_string(default_hop_limit);
  EXPECT_EQ(handle().error().code, ErrorCode::limit_exceeded);
  EXPECT_THAT(
      database.run("SELECT type, aggregate_id, headers ->> '$.flow-hops' FROM outbox_events"),
      ::testing::ElementsAre(examples::SqlRow{"parcel.shipped", "7", "1"}));
}

TEST(Choreography, a_flow_without_loose_ends_has_no_findings) {
  auto shipping = shipping_flow();
  shipping.on<Refunded>([](auto&&...) { return Result<void>(); });
  const std::vector manifests = {
      shipping.manifest(),
      Flow<sqlite3*>("others").emits<OrderPaid, Refunded, Delivered>().manifest()};
  EXPECT_TRUE(check_flow(manifests).empty());
}

TEST(Choreography, merged_manifests_are_checked_and_drawn) {
  Workshop folder;
  folder.write("shipping.json", encode_manifest(shipping_flow().manifest()).value());
  folder.write("billing.json", R"({"service": "billing", "expectations": [], "reactions": [
      {"emits": ["order.paid", "invoice.sent"]},
      {"consumes": "parcel.shipped", "emits": ["order.paid"]}]})");
  folder.write("broken.json", R"({"service": "billing", "reactions": [{"emit": []}]})");
  std::filesystem::copy(POSTRIDER_TEST_SOURCE_DIR "/examples/python/declared_saga/sagas.toml",
                        folder.path("sagas.toml"));
  const std::vector<std::vector<std::string>> commands = {
      {"flow", "merge", "shipping.json", "billing.json"},
      {"flow", "graph", "shipping.json", "billing.json"},
      {"flow", "graph", "shipping.json", "--format", "dot"},
      {"flow", "export", "orders", "--file", "sagas.toml"},
      {"flow", "merge", "broken.json"},
      {"flow", "merge", "missing.json"}};
  std::string transcript;
  for (const auto& words : commands) {
    transcript += "$ postrider";
    for (const auto& word : words)
      transcript += " " + word;
    const auto finished = folder.run(words);
    transcript +=
        "\n" + finished.out + finished.err + "(exit " + std::to_string(finished.code) + ")\n";
  }
  expect_golden("saga_flow.txt", transcript);
}

}  // namespace
}  // namespace postrider::testing
