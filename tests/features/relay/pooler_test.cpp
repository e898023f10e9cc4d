// A relay that reaches its database through pgbouncer.
#include <csignal>
#include <memory>
#include <string>

#include <gmock/gmock.h>

#include "features/relay/relay_line.hpp"
#include "support/patience.hpp"
#include "support/servers/pgbouncer.hpp"

namespace postrider::testing {
namespace {

bool lacks_pooler() {
  return lacks(why_no_pgbouncer());
}

/// What a relay needs to reach its database through a pooler.
LineSettings through(const Pgbouncer& pooler) {
  LineSettings settings;
  settings.store_port = pooler.port();
  return settings;
}

void expect_relays_to_be_replaced(const std::string& mode) {
  if (lacks_servers() || lacks_pooler()) return;
  const Pgbouncer pooler(shared_postgres(), mode);
  RelayLine line("pooled-by-" + mode, through(pooler));
  auto run = line.run();
  run.portions = 4;
  run.events = 800;
  std::unique_ptr<Running> relay;
  drain_disturbed(run, {[&](int) { relay = line.start_relay(); },
                        [&](int portion) {
                          relay->signal(portion % 2 == 0 ? SIGKILL : SIGTERM);
                          EXPECT_EQ(relay->finish().code, portion % 2 == 0 ? 128 + SIGKILL : 0);
                        }});
  relay = line.start_relay();
  EXPECT_TRUE(all_arrive(run)) << relay->err();
  EXPECT_EQ(count_of(*relay, "store_failed"), 0U) << relay->err();
  expect_sound(run, line.arrived());
}

TEST(Pooler, F38_with_session_pooling_relays_work_die_and_are_replaced_as_without) {
  expect_relays_to_be_replaced("session");
}

TEST(Pooler, F38_with_transaction_pooling_relays_work_die_and_are_replaced_as_without) {
  expect_relays_to_be_replaced("transaction");
}

}  // namespace
}  // namespace postrider::testing
