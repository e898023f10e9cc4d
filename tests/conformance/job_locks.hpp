#pragma once
/// \file
/// More tests of `JobStoreConformance`, for databases that lock rows. Their harness is also a
/// `RowLocks`.

#include <functional>
#include <memory>
#include <string>

namespace postrider::testing {

class RowLocks {
 public:
  /// Runs a statement in an open transaction of the application.
  using OpenTransaction = std::function<void(const std::string& sql)>;

  virtual ~RowLocks() = default;
  [[nodiscard]] virtual OpenTransaction begin_transaction() = 0;
  [[nodiscard]] virtual std::string deliveries_table() const = 0;

 protected:
  template <class Session>
  static OpenTransaction begin_on(std::unique_ptr<Session> session) {
    session->run("BEGIN");
    return [open = std::shared_ptr(std::move(session))](const std::string& sql) { open->run(sql); };
  }
};

}  // namespace postrider::testing
