#pragma once
#include <memory>

#include <postrider/publisher/telegram.hpp>
#include <postrider/testing/publisher_conformance.hpp>

namespace postrider::testing {

/// For a `BotApi` on this port of the loopback, without any pace.
[[nodiscard]] TelegramOptions unpaced_options(int port);

/// Telegram for suites that send arbitrary events. A chat takes only calls of the Bot API, so each
/// event is packed into one before the publisher gets it, and unpacked from what the double saw.
[[nodiscard]] std::unique_ptr<PublisherHarness> make_telegram_harness();

}  // namespace postrider::testing
