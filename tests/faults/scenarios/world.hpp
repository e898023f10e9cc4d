#pragma once
/// \file
/// Where a scenario is played: a store and a kind of destination.

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <postrider/relay.hpp>
#include <postrider/testing/manual_clock.hpp>
#include <postrider/testing/memory_publisher.hpp>
#include <postrider/testing/store_conformance.hpp>

namespace postrider::scenarios {

/// A fresh, empty destination of one scenario.
class DestinationHarness {
 public:
  virtual ~DestinationHarness() = default;
  virtual std::unique_ptr<Publisher> open_publisher() = 0;
  /// The event ids of all that has arrived since the start, in order and with repetitions.
  virtual std::vector<std::string> received_ids() = 0;

 protected:
  /// For a queue, topic or stream on a server that scenarios and programs share.
  static std::string fresh_name();
};

/// Scenarios have several messages in flight and name their order of arrival, across aggregates
/// too. For a destination that takes requests in parallel, this sends each after the last answer.
std::unique_ptr<Publisher> one_at_a_time(std::unique_ptr<Publisher> publisher);

/// A row or a column of the matrix.
template <class Harness>
struct Kind {
  std::string name;
  std::function<std::unique_ptr<Harness>()> make;
  /// Fails or skips the running test when the server is missing, and then returns false.
  std::function<bool()> has_its_server = [] { return true; };
};
using StoreKind = Kind<testing::StoreHarness>;
using DestinationKind = Kind<DestinationHarness>;

struct World {
  StoreKind store;
  DestinationKind destination;
};

/// All that this build has.
std::vector<StoreKind> store_kinds();
/// That of this test program: each world_<name>.cpp defines it.
DestinationKind destination_kind();

/// A destination that scenarios can take away, and whose attempts they can make fail.
class Destination {
 public:
  explicit Destination(std::unique_ptr<DestinationHarness> harness);
  ~Destination();

  /// A publisher for one more relay. Attempts are counted over all publishers of the destination.
  std::unique_ptr<Publisher> open();
  void set_down(bool down);
  void fail_attempt(std::uint64_t attempt, testing::Fault fault);
  void fail_event(const std::string& event_id, testing::Fault fault);
  /// The destination answers this event, and no other, with "unavailable".
  void make_unwelcome(const std::string& event_id);
  /// Whoever sends this event calls `die` and does not come back.
  void make_deadly(const std::string& event_id, std::function<void()> die);
  void heal();
  std::vector<std::string> received_ids();

 private:
  struct Faults;
  class FaultyPublisher;
  std::unique_ptr<DestinationHarness> harness_;
  std::shared_ptr<Faults> faults_;
};

}  // namespace postrider::scenarios
