#pragma once
/// \file
/// From options to a logged-in client.

#include <memory>
#include <string>
#include <vector>

#include <nats/nats.h>

#include <postrider/broker/nats.hpp>
#include <postrider/result.hpp>

namespace postrider::nats {

using Client = std::unique_ptr<natsConnection, void (*)(natsConnection*)>;

[[nodiscard]] std::vector<std::string> faults_of(const NatsConnectionOptions& options);

/// Tries the servers of the URL in random order, and reads certificates and credentials anew.
///
/// Blocking: resolves names without a deadline.
[[nodiscard]] Result<Client> log_in(const NatsConnectionOptions& options);

}  // namespace postrider::nats
