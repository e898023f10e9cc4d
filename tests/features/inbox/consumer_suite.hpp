#pragma once
/// \file
/// The suite that defines a consumer: the seam's contract, and receivers in front of the broker as
/// processes that are killed. A broker's own test supplies a harness and instantiates it:
///
///     INSTANTIATE_TEST_SUITE_P(Amqp, ConsumerConformance,
///                              ::testing::Values(ConsumerBackend{"classic", make_harness}),
///                              ::testing::PrintToStringParamName());

#include <functional>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include <postrider/consumer.hpp>
#include <postrider/publisher.hpp>

namespace postrider::testing {

/// One empty queue, topic or stream with one group, for one test. Time-outs after which the broker
/// gives up on a dead consumer should be short: several tests wait for them.
class ConsumerHarness {
 public:
  virtual ~ConsumerHarness() = default;

  /// The broker's publisher, in the plain format.
  [[nodiscard]] virtual std::unique_ptr<Publisher> publisher() = 0;
  /// A new member of the group, not yet open.
  [[nodiscard]] virtual std::unique_ptr<Consumer> consumer() = 0;
  /// The command line of a program that passes such a member to `run_receiver_program`.
  [[nodiscard]] virtual std::vector<std::string> program() = 0;
};

/// The receivers' migrated database, with a table `effects (n, aggregate, payload)`.
struct ServiceDatabase {
  std::string address;  ///< see receiver_program.cpp
  /// The first column of each row. The database lasts as long as this function.
  std::function<std::vector<std::string>(const std::string& sql)> column;
};

[[nodiscard]] ServiceDatabase sqlite_service_database();

struct ConsumerBackend {
  std::string name;
  /// Returns null when the broker or the database is not installed.
  std::function<std::unique_ptr<ConsumerHarness>()> make;
  std::function<ServiceDatabase()> make_database = sqlite_service_database;

  friend std::ostream& operator<<(std::ostream& out, const ConsumerBackend& backend) {
    return out << backend.name;
  }
};

/// An event of the aggregate order/`order` with a new id.
[[nodiscard]] Event event_of_order(const std::string& order, const std::string& payload);
/// Sends the events one by one, each until it is confirmed.
void publish_confirmed(Publisher& publisher, const std::vector<Event>& events);

class ConsumerConformance : public ::testing::TestWithParam<ConsumerBackend> {
 protected:
  void SetUp() override;

  std::unique_ptr<ConsumerHarness> harness_;
};

}  // namespace postrider::testing
