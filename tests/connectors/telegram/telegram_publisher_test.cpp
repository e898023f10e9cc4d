// Telegram against the suite that defines a publisher.

#include "connectors/telegram/telegram_harness.hpp"

namespace postrider::testing {
namespace {

INSTANTIATE_TEST_SUITE_P(Telegram, PublisherConformance,
                         ::testing::Values(PublisherCase{"bot_api", make_telegram_harness}),
                         case_name);

}  // namespace
}  // namespace postrider::testing
