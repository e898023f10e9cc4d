#pragma once
/// \file
/// The endpoints that the features declare. Routing, access control and the OpenAPI document all
/// read them.

#include <string>
#include <string_view>
#include <vector>

#include "admin/token.hpp"
#include "cli/command_line.hpp"
#include "cli/console.hpp"

namespace postrider::cli {

class Monitor;
class StoreMonitor;

struct Endpoint {
  enum class Kind {
    command,   ///< runs `command`
    document,  ///< returns `document`
    stream,    ///< the same, or a stream of such documents if the client asks for one
    metrics,
    openapi,
  };
  /// `store` is null only if a stream is asked about all of many stores.
  using Document = std::string (*)(const Monitor& monitor, StoreMonitor* store,
                                   const admin::Principal& principal);

  std::string method;
  std::string path;  ///< a segment in braces is the positional argument of that name
  admin::Role role;
  std::string command = {};
  Run run = {};
  /// The options of the command that a client may set, with '_' for '-'. An allow-list: others,
  /// such as --store and --config, would give it the daemon's files and network.
  std::vector<std::string> parameters = {};
  Kind kind = Kind::command;
  std::string summary = {};  ///< empty: the purpose of the command
  Document document = nullptr;
  bool needs_store = true;  ///< With many stores, it is offered only below the name of one.
};

inline constexpr std::string_view api_root = "/api/v1";
/// With many stores, this lists them, and each has the whole API below its name.
inline constexpr std::string_view stores_root = "/api/v1/stores";

[[nodiscard]] const std::vector<Endpoint>& api_endpoints();
/// Returns the endpoint whose path fits with the fewest segments in braces, or null.
[[nodiscard]] const Endpoint* find_endpoint(std::string_view path);

/// OpenAPI 3.0, from the table of endpoints and the help of their commands.
[[nodiscard]] std::string openapi_json(bool has_many_stores);

/// "dry-run" for "dry_run".
[[nodiscard]] std::string option_name(std::string parameter);
/// Requires: `parameter` is one of the endpoint's, or named in its path.
[[nodiscard]] const OptionHelp& help_of(const Endpoint& endpoint, const std::string& parameter);

}  // namespace postrider::cli
