#pragma once
/// \file
/// What a command was asked for, as plain values: the command line parsed.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <typeindex>
#include <vector>

#include "cli/console.hpp"

namespace postrider::cli {

class Session;

/// Options that every command on a database has.
struct DatabaseOptions {
  std::string config;  ///< path; empty: POSTRIDER_CONFIG, then ./postrider.toml if there is one
  std::string store;
  std::string schema;
  std::string prefix;
  std::string to;  ///< the destination of all events, for a configuration without routes
  /// Set by the admin API: the command uses these settings and does not read the file again.
  const Session* inherited = nullptr;
};

/// One event, and when it is due.
struct EventOptions {
  std::string type;
  std::string aggregate;
  std::optional<std::int64_t> aggregate_version;
  std::string payload;
  std::string content_type = "application/json";
  std::vector<std::string> headers;
  std::string id;
  std::optional<std::string> available_at;  ///< at most one of these two
  std::optional<std::string> delay;
};

struct Invocation {
  std::string command;  ///< "status", "dead retry", …
  DatabaseOptions database;
  std::string api_caller;  ///< The name of the token that called the admin API, or empty.
  bool is_viewer = false;  ///< That caller may not see payloads or the values of headers.
};

/// What the function of a command receives.
template <class Flags>
struct Call : Invocation {
  Flags flags;
};

/// A parsed command line, with one struct of flags for each type that a command has declared.
class Arguments {
 public:
  Invocation invocation;

  template <class Flags>
  [[nodiscard]] Flags& flags() {
    auto& stored = flags_[typeid(Flags)];
    if (!stored) stored = std::make_shared<Flags>();
    return *static_cast<Flags*>(stored.get());
  }

 private:
  std::map<std::type_index, std::shared_ptr<void>> flags_;
};

using Run = std::function<ExitCode(Arguments& arguments, Console& console)>;

}  // namespace postrider::cli
