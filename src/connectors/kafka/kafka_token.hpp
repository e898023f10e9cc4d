#pragma once
/// \file
/// The logins with a token: OAUTHBEARER and AWS_MSK_IAM. Postrider gets the tokens itself, because
/// librdkafka's OIDC client is missing from some builds and ignores SSL_CERT_FILE.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <librdkafka/rdkafka.h>

#include <postrider/broker/kafka.hpp>
#include <postrider/result.hpp>

#include "base/mutex.hpp"

namespace postrider::kafka {

[[nodiscard]] bool uses_token(const KafkaCluster& cluster) noexcept;
/// Whether `TokenLogin` reads this librdkafka property, in place of librdkafka.
[[nodiscard]] bool is_token_property(std::string_view name) noexcept;
/// Appends a sentence for each fault of the options of these logins.
void check_token_login(const KafkaCluster& cluster, std::vector<std::string>& faults);

/// Gives one client its tokens, on librdkafka's background thread. librdkafka asks for the next one
/// at 80% of a token's lifetime, and ten seconds after a failure.
///
/// Ownership: it is the client's opaque pointer, and `Destroy` deletes it after the client.
class TokenLogin {
 public:
  explicit TokenLogin(KafkaCluster cluster) : cluster_(std::move(cluster)) {}

  /// Prepares the configuration from which the client is made.
  void install(rd_kafka_conf_t* conf) noexcept;
  /// Returns null if `client` does not log in with a token.
  [[nodiscard]] static TokenLogin* of(const rd_kafka_t* client) noexcept {
    return static_cast<TokenLogin*>(rd_kafka_opaque(client));
  }

  /// Why the last attempt to get a token failed. Thread safety: any thread.
  [[nodiscard]] std::optional<Error> failure();

 private:
  static void on_refresh(rd_kafka_t* client, const char* config, void* self) noexcept;
  [[nodiscard]] Result<void> refresh(rd_kafka_t* client) const;

  const KafkaCluster cluster_;
  Mutex mutex_;
  std::optional<Error> failure_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::kafka
