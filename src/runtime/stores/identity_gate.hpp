#pragma once
/// \file
/// Lets a daemon's stores pass one by one, once it is known that each is no copy of another.

#include <map>
#include <memory>
#include <stop_token>
#include <string>

#include "observe/log.hpp"
#include "runtime/stores/identity_claims.hpp"

namespace postrider::runtime {

/// Thread safety: any thread.
class IdentityGate {
 public:
  void expect(const std::string& store);
  void forget(const std::string& store);
  void note_failure(const std::string& store);
  /// The list of stores is as complete as it can be for now.
  void note_listed();

  /// Blocking: a store that has no recorded name waits until the others have answered or failed.
  /// Errors: as `IdentityClaims::claim`.
  [[nodiscard]] Result<void> pass(const Session& session, observe::Log& log,
                                  const std::stop_token& stop);

 private:
  struct Expected {
    std::shared_ptr<const Session> session;
    bool has_failed = false;
  };

  [[nodiscard]] std::shared_ptr<const Session> session_of(const std::string& store) const;
  [[nodiscard]] bool have_all_answered() const;

  mutable Mutex mutex_;
  std::map<std::string, Expected> stores_ POSTRIDER_GUARDED_BY(mutex_);
  bool is_listed_ POSTRIDER_GUARDED_BY(mutex_) = false;
  IdentityClaims claims_{[this](const std::string& store) { return session_of(store); }};
};

}  // namespace postrider::runtime
