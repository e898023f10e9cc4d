#pragma once
/// \file
/// Drives a command that changes many things: find, show, ask, and change them in batches.
///
/// A command keeps what it has found in memory while it asks. A client of the API asks between two
/// requests, so it keeps the same itself: a dry run lists the found rows as batches, and a request
/// with a batch changes those rows instead of searching again.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/console.hpp"

namespace postrider::cli {

class Command;

/// A request occupies one of the admin server's few threads.
inline constexpr std::chrono::seconds api_change_timeout{10};

struct BulkOptions {
  bool asks = true;
  bool dry_run = false;
  bool json = false;
  bool stops_early = false;  ///< after `api_change_timeout`
};

/// The flags --list-batches and --batch.
struct BatchOptions {
  bool lists = false;
  std::optional<std::string> batch;

  /// Returns the keys that were given to `BatchList::add`. Requires: there is a batch.
  [[nodiscard]] std::vector<std::string> keys() const;
};

/// Requires: the command has --dry-run.
void add_batch_options(Command command, BatchOptions& chosen);

/// Joins the keys of counted rows into batches, each of which fits the body of a request.
class BatchList {
 public:
  explicit BatchList(std::size_t max_keys) : max_keys_(max_keys) {}

  /// Requires: `key` has no comma.
  void add(std::string_view key);
  [[nodiscard]] const std::vector<std::string>& batches() const { return batches_; }

 private:
  std::size_t max_keys_;
  std::size_t room_ = 0;  // for keys in the last batch
  std::vector<std::string> batches_;
};

enum class BulkEnd : std::uint8_t { no_match, dry_run, complete, timeout, error };

/// It changes only what it has found, so whatever comes to match later is left alone.
class BulkChange {
 public:
  virtual ~BulkChange() = default;

  /// Returns the number of matches.
  [[nodiscard]] virtual Result<std::size_t> find() = 0;
  /// Returns a table of the first matches, or nothing.
  [[nodiscard]] virtual Result<std::string> preview() { return std::string(); }
  /// Returns what the operator should know before the change. It goes to standard error.
  [[nodiscard]] virtual std::string warning() const { return {}; }
  [[nodiscard]] virtual std::string question() const = 0;
  /// Changes matches in one transaction, beginning with `first`. Returns how many it has tried.
  [[nodiscard]] virtual Result<std::size_t> change_from(std::size_t first) = 0;
  virtual CliResult<void> report(BulkEnd end) = 0;
};

[[nodiscard]] CommandResult run_bulk_change(BulkChange& change, const BulkOptions& options,
                                            Console& console);

/// Returns whether the answer is yes. It fails if there is no terminal to ask on.
[[nodiscard]] CliResult<bool> ask_to_go_on(std::string_view question, Console& console,
                                           std::string_view declined = "Nothing was changed.\n");

}  // namespace postrider::cli
