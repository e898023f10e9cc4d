// Sagas from outside: participants behind HTTP, and what the command line shows of each ending.

#include <thread>

#include <postrider/publisher/http.hpp>
#include <postrider/saga/received.hpp>

#include "common/http.hpp"
#include "features/sagas/booking.hpp"
#include "golden/golden.hpp"
#include "support/program.hpp"

namespace postrider::testing {
namespace {

/// A route leads commands to a participant's endpoint.
class HttpParticipant : public SagaSuite {
 protected:
  ~HttpParticipant() override { server_.stop(); }

  PassReport post(const std::string& type, const std::string& secret) {
    HttpOptions options;
    options.url = "http://127.0.0.1:" + std::to_string(server_.port());
    options.plain_http = true;
    options.allow = {"127.0.0.1"};
    options.secrets = {secret};
    return relay_pass(make_http_publisher(options), {type});
  }

  const std::string secret_ = "whsec_" + std::string(32, 'A');

 private:
  examples::HttpResponse serve(const examples::HttpRequest& request) {
    const auto message =
        saga_webhook(must(WebhookKeys::parse({&secret_, 1})),
                     {request.headers.begin(), request.headers.end()}, request.body);
    if (!message) return {webhook_status(message.error()), "", {}};
    must(within(*database_.connect(), [&](Tx tx) { return participate(tx, *message, success); }));
    return {};
  }

  examples::HttpServer server_{{}, [this](const auto& request) { return serve(request); }};
  std::jthread serving_{[this] { server_.run(); }};
};

TEST_F(HttpParticipant, ST23_an_undo_without_its_action_does_nothing_and_bars_the_action) {
  start(cart_saga().deadline(5s).then(undoable("a").retry({})).build());
  clock_.advance(10s);
  for (const auto& timer : events("saga.cart.timer"))
    must(within(*connection_, [&](Tx tx) { return sagas_.handle(tx, timer); }));
  post("undo", secret_);
  must(handle(events("saga.cart.reply").at(0)));
  EXPECT_EQ(state(), "compensated");
  post("do", secret_);
  EXPECT_EQ(events("saga.cart.reply").at(1).headers.at(saga_header::answer), "refused");
  EXPECT_EQ(effects(), "");
}

TEST_F(HttpParticipant, only_a_command_with_the_right_signature_takes_effect) {
  start(four_steps());
  EXPECT_EQ(post("do", "whsec_" + std::string(32, 'B')).errors.at(0).code, "http_401");
  EXPECT_EQ(effects(), "");
  clock_.advance(5s);
  post("do", secret_);
  EXPECT_EQ(effects(), "do a");
}

/// The golden files are the same on every database; mermaid_test.mjs parses their diagrams.
class SagaViews : public SagaSuite {
 protected:
  /// The program judges timers by the real clock, by which none of these is to be overdue.
  SagaViews() { clock_.advance(std::chrono::days(36'524)); }

  void expect_views(const std::string& name) {
    using Words = std::vector<std::string>;
    Workshop folder;
    folder.write("postrider.toml", "store = '" + database_.url + "'\nprefix = 'shop_'\n");
    std::string text;
    for (const auto& words : {Words{"saga", "show", id_}, Words{"saga", "trace", id_},
                              Words{"saga", "show", id_, "--format", "mermaid"}}) {
      const auto finished = folder.run(words);
      ASSERT_EQ(finished.code, 0) << finished.err;
      text += text.empty() ? finished.out : "\n" + finished.out;
    }
    expect_golden("saga_view_" + name + ".txt", text.replace(text.find(id_), id_.size(), "ID"));
  }

  /// Step a has succeeded, and b is outstanding.
  void begin(const Saga<Cart>& definition = four_steps(1h)) {
    start(definition);
    advance(2s);
    succeed("a");
    advance(3s);
  }
};

TEST_F(SagaViews, ST44_they_name_the_waiting_step_since_when_for_what_and_the_next_timer) {
  begin();
  expect_views("running");
  succeed("bpr");
  expect_views("completed");
}

TEST_F(SagaViews, of_a_saga_that_turns_back) {
  begin();
  reply("b", refusal);
  reply("a", refusal);
  expect_views("undo_failed");
  must(intervene(SagaAction::retry_step, "a"));
  succeed("a");
  expect_views("compensated");
}

TEST_F(SagaViews, of_a_cancelled_saga) {
  begin();
  must(intervene(SagaAction::cancel));
  succeed("b");
  expect_views("compensating");
  succeed("ba");
  expect_views("cancelled");
}

TEST_F(SagaViews, of_a_saga_that_needs_an_operator) {
  begin();
  succeed("b");
  advance(1min);
  expect_views("needs_decision");
  deploy({});
  reply("p");
  expect_views("needs_version");
  must(intervene(SagaAction::abandon));
  expect_views("abandoned");
}

TEST_F(SagaViews, of_a_process) {
  start(booking());
  advance(1min);
  must(handle(event(CheckedIn{"1"})));
  must(handle(event(Paid{"1", 1})));
  expect_views("waiting");
}

TEST_F(SagaViews, ST43_names_with_brackets_quotes_colons_and_cyrillic_are_escaped) {
  auto definition = cart_saga().then(undoable("a")).then(undoable("end")).build();
  auto& hostile = definition.graph.steps[1];
  hostile.command = hostile.undo = R"(Fault<"заказ">::v1; #1 %%{\} --> [*])";
  begin(definition);
  expect_views("escaped");
}

}  // namespace
}  // namespace postrider::testing
