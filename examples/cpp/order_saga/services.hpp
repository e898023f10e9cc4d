#pragma once
/// \file
/// Four services, each with its own SQLite database and its own relay. They share one process and
/// a simulated clock, so that an outage of an hour takes a moment; no transaction spans two.

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <postrider/relay.hpp>
#include <postrider/saga/operations.hpp>
#include <postrider/saga/participant.hpp>
#include <postrider/testing/manual_clock.hpp>

#include "common/database.hpp"
#include "common/silent_observer.hpp"
#include "order_saga/place_order.hpp"

namespace examples {

enum class Health { up, replies_delayed, down };

struct Service {
  Service(const std::string& folder, const std::string& service_name);

  std::string name;
  std::string path;
  Database database;
  postrider::Participant<sqlite3*> participant;
  Health health = Health::up;
};

class Services {
 public:
  /// Creates the databases in `folder`, or goes on with those that are there.
  explicit Services(const std::string& folder);

  /// Returns the id of the order's saga.
  std::string place(const Purchase& purchase);
  /// Delivers whatever can be delivered, now and after each minute.
  void run_for(std::chrono::minutes duration);

  void intervene(const std::string& id, const postrider::SagaIntervention& intervention);
  postrider::SagaDetail show(const std::string& id);
  /// What has really happened at the participants.
  std::string books();

  Service orders;
  Service stock;
  Service payment;
  Service shipping;

 private:
  struct ServiceRelay {
    const Service* service;
    std::unique_ptr<postrider::Relay> relay;
  };

  postrider::RouteBinding route_to_orchestrator();
  void add_relay(const Service& service, const std::vector<Service*>& participants);
  void deliver_all();

  postrider::testing::ManualClock clock_;
  postrider::Sagas sagas_{clock_};
  postrider::SagaOperations operations_{clock_};
  std::unique_ptr<postrider::Random> random_ = postrider::system_random();
  SilentObserver observer_;
  std::vector<ServiceRelay> relays_;
};

}  // namespace examples
