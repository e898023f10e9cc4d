#pragma once
/// \file
/// A `Consumer` whose messages are signed HTTP requests (Standard Webhooks). Acknowledging a
/// message answers its request with 200, so the sender retries whatever is not durable yet.

#include <memory>
#include <string>

#include <postrider/consumer.hpp>
#include <postrider/webhook.hpp>

#include "admin/http_server.hpp"

namespace postrider::receive {

struct WebhookListener {
  std::string url;  ///< with the port that was bound
  std::unique_ptr<Consumer> consumer;
};

/// Listens from now on, at any path. Errors: those of `admin::serve`.
[[nodiscard]] Result<WebhookListener> listen_for_webhooks(admin::ServerOptions options,
                                                          WebhookKeys keys);

}  // namespace postrider::receive
