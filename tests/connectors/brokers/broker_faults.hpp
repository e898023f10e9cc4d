#pragma once
/// \file
/// The faults that every broker can have. Link `broker_faults` and instantiate `BrokerFaults`.

#include <functional>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <thread>
#include <vector>

#include "conformance/publisher_builders.hpp"
#include "connectors/brokers/broker_harness.hpp"
#include "support/patience.hpp"

namespace postrider::testing {

struct BrokerCase {
  std::string name;
  std::function<std::unique_ptr<BrokerHarness>()> make;
  friend void PrintTo(const BrokerCase& broker, std::ostream* out) { *out << broker.name; }
};

/// A publisher and its books.
class OwningSender : public Sender {
 public:
  explicit OwningSender(std::unique_ptr<Publisher> publisher)
      : Sender(*publisher), owned_(std::move(publisher)) {}

  /// The outcome of each as text: "confirmed", "unknown timeout".
  std::vector<std::string> results(const std::vector<EventPtr>& events);
  std::string result(const EventPtr& event = sendable()) { return results({event}).at(0); }

 private:
  std::unique_ptr<Publisher> owned_;
};

class BrokerFaults : public ::testing::TestWithParam<BrokerCase> {
 protected:
  void SetUp() override;
  void await_received(std::size_t count);

  std::unique_ptr<BrokerHarness> broker_;
  std::optional<OwningSender> sender_;
};

/// A server for one connection, for what no real broker would say.
class ScriptedPeer {
 public:
  /// Writes the first text at once, and each further one after it has read something.
  explicit ScriptedPeer(std::vector<std::string> script);
  ~ScriptedPeer();
  [[nodiscard]] int port() const { return port_; }

 private:
  int port_ = 0;
  int listener_;
  std::thread thread_;
};

/// A fresh event after `change`.
[[nodiscard]] EventPtr event_with(const std::function<void(Event&)>& change);

}  // namespace postrider::testing
