#pragma once
/// \file
/// A real NATS server with JetStream, and a view of it that shares no code with the product.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "support/servers/server_process.hpp"

namespace postrider::testing {

struct NatsMessage {
  std::string subject;
  std::map<std::string, std::string, std::less<>> headers;
  std::string body;
};

class NatsServer : public ServerProcess {
 public:
  static constexpr const char* program = "nats-server";

  /// `settings` are lines of its configuration. They must let an anonymous client do everything.
  explicit NatsServer(const std::string& settings = "");
  /// Replaces the settings of the running server.
  void reload(const std::string& settings);

  [[nodiscard]] std::string url() const { return "nats://" + address(); }
  /// A request to "$JS.API." + `operation`, and its reply. An error throws.
  std::string api(const std::string& operation, const std::string& json = "") const;
  /// On disk, for the subjects `name`.>; `more` are JSON members, each after a comma.
  void add_stream(const std::string& name, const std::string& more = "") const;
  [[nodiscard]] std::vector<NatsMessage> messages(const std::string& stream) const;
  /// Until the result is dropped, a plain subscriber answers each request with all of `replies`.
  [[nodiscard]] std::shared_ptr<void> respond(const std::string& subject,
                                              std::vector<std::string> replies) const;

 private:
  std::string write_settings(const std::string& settings);

  bool tls_ = false;
};

}  // namespace postrider::testing
