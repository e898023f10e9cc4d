#pragma once
/// \file
/// A real broker with one destination, behind a proxy: what both the conformance suite and the
/// suite of faults run on.

#include <memory>
#include <string>
#include <utility>

#include <postrider/testing/publisher_conformance.hpp>

#include "support/servers/chaos_proxy.hpp"
#include "support/servers/need_server.hpp"

namespace postrider::testing {

class BrokerHarness : public PublisherHarness {
 public:
  /// What publishers log in with.
  static constexpr const char* password = "s3cret";
  /// The broker itself refuses a payload of this size, after `limit_message_size`.
  static constexpr std::size_t too_many_bytes = 3U << 19U;

  virtual ChaosProxy& proxy() = 0;
  /// As `open_publisher`, to any port and with a connect timeout of its own.
  virtual std::unique_ptr<Publisher> open_publisher_at(int port, milliseconds connect_timeout) = 0;
  virtual void restart() = 0;
  virtual void create_destination() = 0;
  virtual void delete_destination() = 0;
  virtual void limit_message_size() = 0;
  /// Also ends the connections that logged in with another.
  virtual void set_password(const std::string& text) = 0;
  virtual void forbid_publishing() = 0;

  std::unique_ptr<Publisher> open_publisher() final {
    return open_publisher_at(proxy().port(), std::chrono::minutes(1));
  }
  bool take_down() final { return tell("leave") && tell("both reset"); }
  bool bring_up() final { return tell("return"); }
  bool freeze() final { return tell("down hold"); }
  bool thaw() final { return tell("down release"); }

 private:
  bool tell(const std::string& command) {
    proxy().tell(command);
    return true;
  }
};

/// Makes a harness; null when its server is not installed.
template <class Harness, class... Arguments>
auto harness_maker(Arguments... arguments) {
  return [=] {
    return need_server(Harness::program) ? std::make_unique<Harness>(arguments...) : nullptr;
  };
}

/// For the tests of one broker alone.
template <class Harness>
class BrokerTest : public ::testing::Test {
 protected:
  void SetUp() override { broker_ = harness_maker<Harness>()(); }
  std::unique_ptr<Harness> broker_;
};

}  // namespace postrider::testing
