#pragma once
/// \file
/// The faults of every broker, striking `postrider relay --loop` on a PostgreSQL database. Link
/// `relay_faults`, and instantiate `RelayFaults` with a `RelayedBroker`.

#include <cstddef>
#include <functional>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include <postrider/event.hpp>

#include "support/servers/chaos_proxy.hpp"

namespace postrider::testing {

/// A real broker behind a proxy, for one test. A *destination* is a queue, topic or stream.
class RelayedBroker {
 public:
  struct Stored {
    Headers headers;  ///< of the plain format, with "postrider-id"
    std::string payload;
  };

  /// The relay reaches the proxy by this name, which the tests resolve.
  static constexpr const char* host = "broker.test";
  static constexpr const char* password = "s3cret";

  virtual ~RelayedBroker() = default;

  /// `to` and the broker's table of a route that sends each event to the destination that its type
  /// names, and retries when there is none.
  virtual std::string route() = 0;
  virtual ChaosProxy& proxy() = 0;
  virtual void create(const std::string& destination) = 0;
  /// Everything so far, in the order of arrival.
  virtual std::vector<Stored> stored(const std::string& destination) = 0;
  /// Ends the broker's process, and starts another on the same files.
  virtual void restart() = 0;
  /// For new connections, possibly a moment later.
  virtual void set_password(const std::string& text) = 0;

 protected:
  /// "broker.test:port"
  std::string address() { return std::string(host) + ":" + std::to_string(proxy().port()); }
};

struct RelayedBrokerCase {
  std::string name;
  /// Null, and the test skipped or failed, when the broker is not installed.
  std::function<std::unique_ptr<RelayedBroker>()> make;
  std::string missing_code;    ///< of a destination that does not exist
  std::size_t too_many_bytes;  ///< of a payload, for the broker
  std::string too_large_code;  ///< a regular expression
  bool deduplicates = false;   ///< a message that is sent again may be stored only once
  int dead_addresses = 19;     ///< how many of a name its client gets past

  friend void PrintTo(const RelayedBrokerCase& broker, std::ostream* out) { *out << broker.name; }
};

class RelayFaults : public ::testing::TestWithParam<RelayedBrokerCase> {
 protected:
  void SetUp() override;

  std::unique_ptr<RelayedBroker> broker_;
};

}  // namespace postrider::testing
