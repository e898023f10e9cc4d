// What a real service needs: shared libraries, typed events, retries and middleware.

#include <sqlite3.h>

#include <chrono>
#include <map>
#include <sstream>
#include <stdexcept>
#include <string>
#include <variant>
#include <vector>

#include <gmock/gmock.h>

#include <postrider/fmt.hpp>
#include <postrider/receiver_values.hpp>
#include <postrider/saga/received.hpp>
#include <postrider/testing/app.hpp>

#include "features/app/domain_library.hpp"
#include "support/servers/loopback.hpp"

namespace postrider::testing::service {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::ThrowsMessage;

// [aggregate]
struct OrderPlaced {
  std::int64_t id;
};
POSTRIDER_EVENT(OrderPlaced, "order.placed", id)
POSTRIDER_AGGREGATE(OrderPlaced, "order", id)
// [aggregate]

struct OrderPaid {
  std::string order;
  int cents;
};
POSTRIDER_EVENT(OrderPaid, "order.paid", order, cents)
POSTRIDER_AGGREGATE(OrderPaid, "order", order)

struct OrderViewed {};
POSTRIDER_EVENT(OrderViewed, "order.viewed")

class Service : public ::testing::Test {
 public:
  Service() { app.migrate(); }

  template <class... Events>
  void write(const Events&... events) {
    app.transact([&](const Transaction& tx) { (add(tx, events), ...); });
  }
  void run(milliseconds advance = 0h) {
    run_jobs(app, {.advance = advance, .throw_failures = false});
  }
  /// Adds a middleware that notes each handler with its end, and swallows its exception.
  void note_handlers() {
    app.use([this](const HandlerInfo& handler, const NextHandler& next) {
      try {
        next();
        seen.emplace_back(handler.name);
      } catch (const std::exception& error) {
        seen.push_back(fmt::format("{}: {}", handler.name, error.what()));
      }
    });
  }

  TemporaryFolder folder{"postrider-service-"};
  App app{{.store = "sqlite:" + folder.file("app.db"),
           .settings = {{"prefix", "shop_"}, {"log.level", "error"}}},
          "shop"};
  std::vector<std::string> seen;
};

TEST_F(Service, A_shared_library_with_hidden_symbols_writes_to_the_tables_and_trace_of_the_app) {
  const std::string trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
  const auto note = [&](const Event& event) {
    seen.push_back(event.type + " " + event.headers.at("traceparent"));
  };
  app.on<JsonText>("checkout", [](sqlite3* tx) { place_order_in_library(tx); },
                   {.events = {"order.paid"}});
  app.on<JsonText>("invoice", note, {.events = {"order.placed"}});
  app.job(JobType<>("ship"), note);
  app.transact([&](const Transaction& tx) {
    add(tx, OrderPaid{"1", 5}, {.headers = {{"traceparent", trace}}});
  });
  run_jobs(app);
  EXPECT_THAT(seen, ::testing::UnorderedElementsAre("order.placed " + trace, "ship " + trace));
}

TEST_F(Service, An_event_has_the_aggregate_of_its_type_unless_the_call_names_one) {
  app.on<OrderPlaced>("note", [&](const Event& event) {
    seen.push_back(event.aggregate ? event.aggregate->type + "/" + event.aggregate->id : "none");
  });
  app.transact([](const Transaction& tx) {
    add(tx, OrderPlaced{1});
    add_all(tx, std::vector<OrderPlaced>{{2}, {3}});
    add(tx, OrderPlaced{4}, {.aggregate = {"cart", "9"}});
  });
  run_jobs(app);
  EXPECT_THAT(seen, ::testing::UnorderedElementsAre("order/1", "order/2", "order/3", "cart/9"));
}

TEST_F(Service, A_subscriber_of_a_variant_gets_each_type_in_the_order_of_the_aggregate) {
  struct Summary {
    void operator()(const OrderPlaced& placed) const {
      lines->push_back(fmt::format("placed {}", placed.id));
    }
    void operator()(const OrderPaid& paid) const {
      lines->push_back(fmt::format("paid {}", paid.cents));
    }
    std::vector<std::string>* lines;
  } const summary{&seen};
  // [variant]
  using OrderEvent = std::variant<OrderPlaced, OrderPaid>;
  app.on<OrderEvent>("summary",
                     [&](sqlite3* /*tx*/, const OrderEvent& event) { std::visit(summary, event); });
  // [variant]
  write(OrderPaid{"1", 250}, OrderPlaced{1}, OrderViewed{}, OrderPaid{"1", 5});
  run_jobs(app);
  EXPECT_THAT(seen, ElementsAre("paid 250", "placed 1", "paid 5"));
}

TEST_F(Service, A_subscriber_of_a_variant_cannot_ask_for_other_events) {
  using OrderEvent = std::variant<OrderPlaced, OrderPaid>;
  const auto subscribe = [&] {
    app.on<OrderEvent>("summary", [](const OrderEvent&) {}, {.events = {"order.*"}});
  };
  EXPECT_THAT(subscribe, ThrowsMessage<Exception>(HasSubstr("Remove `events`")));
}

TEST_F(Service, A_subscriber_has_the_retries_of_its_options) {
  int attempts = 0;
  const auto fail = [&](const OrderPlaced&) {
    ++attempts;
    throw std::runtime_error("down");
  };
  app.on<OrderPlaced>("invoice", fail, {.max_attempts = 3, .retry_delays = {2h}});
  write(OrderPlaced{1});
  run(1h);
  EXPECT_EQ(attempts, 1);
  run(48h);
  EXPECT_EQ(attempts, 3);
}

TEST_F(Service, Middleware_sees_the_exception_of_each_kind_of_handler_and_cannot_hide_it) {
  std::map<std::string, int> calls;
  const auto fail_once = [&](const std::string& name) {
    if (++calls[name] == 1) throw std::runtime_error("down");
  };
  const SagaType<int> flow{"flow"};
  app.on<OrderPlaced>("plain", [&](const OrderPlaced&) { fail_once("plain"); });
  note_handlers();
  app.on<OrderPlaced>("once", [&](sqlite3*, const OrderPlaced&) { fail_once("once"); });
  app.message([&](sqlite3*, const OrderPlaced&) { fail_once("message"); });
  app.saga(flow, [&](SagaRun<>& saga, int) {
    saga.step("pack", [&](const std::string&) { fail_once("pack"); });
  });
  write(OrderPlaced{1});
  app.transact([&](const Transaction& tx) { start_saga(tx, flow, 1, 0); });
  run(1h);
  EXPECT_THAT(seen, ::testing::UnorderedElementsAre("plain: down", "plain", "once: down", "once",
                                                    "order.placed: down", "order.placed",
                                                    "pack: down", "pack"));
}

TEST_F(Service, Middleware_wraps_the_local_steps_of_a_declared_saga_and_their_undos) {
  int calls = 0;
  const auto hold = [&](const SagaTransaction&, const OrderPlaced&) {
    if (++calls == 1) throw std::runtime_error("down");
    return StepAnswer<>(Succeeded{});
  };
  const auto decline = [](const SagaTransaction&, const OrderPlaced&) {
    return StepAnswer<>(Refused{"declined"});
  };
  const auto buy = saga<OrderPlaced>("buy", 1)
                       .then(step<OrderPlaced>("hold").local(hold).local_undo(hold))
                       .pivot(step<OrderPlaced>("pay").local(decline))
                       .build();
  std::vector<std::string> events;
  app.saga(buy).use([&](const HandlerInfo& handler, const NextHandler& next) {
    events.push_back(handler.event.type);
    next();
  });
  note_handlers();
  app.transact([&](const Transaction& tx) { start_saga(tx, buy, {1}); });
  run(1h);
  EXPECT_THAT(seen, ElementsAre("hold: down", "hold", "pay", "hold"));
  EXPECT_THAT(events, ElementsAre("saga.buy.local", "saga.buy.local", "saga.buy.local",
                                  "saga.buy.local_undo"));
}

TEST_F(Service, A_cloud_event_from_nats_has_its_content_type_and_keeps_its_former_receipts) {
  IncomingMessage message;
  message.headers = {{"ce-id", "e-1"}, {"ce-datacontenttype", "text/plain"}};
  const auto event = decode_message(message).value();
  auto as_stored = event;
  as_stored.content_type = "";
  EXPECT_EQ(event.content_type, "text/plain");
  app.transact([&](const Transaction& tx) {
    EXPECT_TRUE(claim(tx, "a", as_stored) && claim(tx, "b", saga_message(as_stored)));
    EXPECT_FALSE(claim(tx, "a", event) || claim(tx, "b", saga_message(event)));
  });
}

TEST_F(Service, The_first_middleware_is_the_outermost) {
  const auto report = [&](std::string_view name, const std::exception& error) {
    seen.push_back(fmt::format("outer {}: {}", name, error.what()));
  };
  // [middleware]
  app.use([&](const postrider::HandlerInfo& handler, const postrider::NextHandler& next) {
    try {
      next();
    } catch (const std::exception& error) {
      report(handler.name, error);
    }
  });
  // [middleware]
  note_handlers();
  app.on<OrderPlaced>("invoice", [](const OrderPlaced&) { throw std::runtime_error("down"); });
  write(OrderPlaced{1});
  run();
  EXPECT_THAT(seen, ElementsAre("invoice: down", "outer invoice: down"));
}

TEST_F(Service, A_middleware_that_skips_the_handler_does_not_complete_its_job) {
  bool skips = true;
  app.use([&](const HandlerInfo&, const NextHandler& next) {
    if (!skips) next();
  });
  app.on<OrderPlaced>("invoice", [&](sqlite3*, const OrderPlaced&) { seen.emplace_back("ran"); });
  write(OrderPlaced{1});
  run();
  EXPECT_THAT(seen, IsEmpty());
  skips = false;
  run(1h);
  EXPECT_THAT(seen, ElementsAre("ran"));
}

TEST(Ids, Streams_and_fmt_print_them) {
  const std::string text = "0190e0a0-0000-7000-8000-000000000001";
  const EventId id(Uuid::parse(text).value());
  std::ostringstream stream;
  stream << id << ' ' << id.value() << ' ' << Seq(7);
  EXPECT_EQ(stream.str(), text + " " + text + " 7");
  EXPECT_EQ(fmt::format("{} {} {:03}", id, id.value(), Seq(7)), text + " " + text + " 007");
}

}  // namespace
}  // namespace postrider::testing::service
