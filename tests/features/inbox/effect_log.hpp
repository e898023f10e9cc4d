#pragma once
/// \file
/// An application on SQLite whose only effect is a row that tells of the event.

#include <memory>
#include <string>
#include <vector>

#include <postrider/store/inbox.hpp>

namespace postrider::testing {

class EffectLog {
 public:
  explicit EffectLog(std::string path) : path_(std::move(path)) {}

  /// Makes the file, with Postrider's tables and `effects (n, aggregate, payload)`.
  void create() const;
  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::shared_ptr<sqlite3> connect() const;
  /// The first column of each row. Throws when the statement fails.
  std::vector<std::string> column(const std::string& sql) const;
  [[nodiscard]] std::vector<std::string> payloads() const {
    return column("SELECT payload FROM effects ORDER BY n");
  }

  [[nodiscard]] static std::string insert_of(const ReceivedEvent& event);
  static Result<void> write(sqlite3* database, const ReceivedEvent& event);

 private:
  std::string path_;
};

}  // namespace postrider::testing
