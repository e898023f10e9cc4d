#pragma once
/// \file
/// Keeps a process's work running for each of its [stores]. Each store has a thread that starts it,
/// and starts it again after a failure or a reload, so no store ever waits for another.

#include <memory>
#include <stop_token>
#include <string>

#include "observe/log.hpp"
#include "runtime/stores/identity_gate.hpp"
#include "runtime/stores/store_list.hpp"
#include "service/service.hpp"

namespace postrider::runtime {

/// One run of one store.
struct SupervisedRun {
  const Session& all;  ///< as `StoreHost::configuration` has returned it
  const std::string& name;
  observe::Log& log;
  IdentityGate& identities;
  std::stop_token stop;
};

/// The daemon or the `App` whose work is supervised. Thread safety: any thread.
class StoreHost {
 public:
  /// The configuration of all stores, and its log.
  struct Configuration {
    std::shared_ptr<const Session> all;
    std::shared_ptr<observe::Log> log;
  };

  virtual ~StoreHost() = default;

  /// All stores restart when `all` is another object. It is called by one thread at a time.
  [[nodiscard]] virtual Configuration configuration() = 0;
  [[nodiscard]] virtual PoolSource pools() = 0;
  /// Works until `run.stop`, or returns why it cannot. Once it works, it clears the failure.
  [[nodiscard]] virtual std::string serve(const SupervisedRun& run) = 0;

  virtual void add_store(const std::string& name) = 0;
  virtual void remove_store(const std::string& name) = 0;
  /// Returns the store's previous failure, which is empty if it was being served.
  virtual std::string set_failure(const std::string& name, const std::string& why) = 0;
  /// `error` is empty if the stores were listed.
  virtual void set_discovery_error(const std::string& error) = 0;
};

/// Wake the result after the host's configuration has changed.
[[nodiscard]] std::shared_ptr<service::Service> supervise_stores(std::shared_ptr<StoreHost> host);

}  // namespace postrider::runtime
