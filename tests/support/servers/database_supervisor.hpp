#pragma once
/// \file
/// A program that holds one database server for all test processes of a CTest run.
///
///     start DIR   starts it in the background and writes its address below DIR; it ends with the
///                 calling process
///     stop DIR    ends it and removes DIR; fails when tests left something on it

#include <functional>
#include <string>
#include <vector>

namespace postrider::testing {

/// For LD_PRELOAD of a server: flushes do nothing, and its settings stay those of production.
/// Making and dropping a database per test is mostly flushing, needed only if the power fails.
inline constexpr const char* without_flushes = "libeatmydata.so.1";

struct SupervisedDatabase {
  using Serve = std::function<void(const std::string& server_folder, int port)>;

  std::string why_missing;  ///< empty when the server can be started
  /// Starts a server, which lives until `serve` returns.
  std::function<void(const Serve& serve)> with_server;
  /// What tests left on the server that is held in this folder.
  std::function<std::vector<std::string>(const std::string& folder)> leftovers;
};

/// The program's exit code. `words` are its command line, name first.
[[nodiscard]] int supervise(const SupervisedDatabase& database,
                            const std::vector<std::string>& words);

/// Where a supervisor says which server it holds: the server's folder, then its port.
[[nodiscard]] inline std::string supervised_address_file(const std::string& folder) {
  return folder + "/address";
}

}  // namespace postrider::testing
