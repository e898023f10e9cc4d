#pragma once
/// \file
/// Settings from file, environment and flags, in rising precedence.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "config/expand.hpp"
#include "config/keys.hpp"
#include "config/secret_variables.hpp"
#include "config/settings.hpp"

namespace postrider::config {

/// A value from the command line for one key.
struct Override {
  std::string key;     ///< "relay.sleep", or "to" for the destination of the only route
  std::string value;   ///< as in the environment: lists are separated by commas
  std::string origin;  ///< "--sleep"
};

struct Document;

struct LoadRequest {
  std::optional<std::string> path;  ///< of the file; none: there is none
  Environment environment;
  std::vector<Override> overrides;
  /// Whether routes are going to be used. If not, what their `${NAME}` stand for may be missing: a
  /// person who asks for the status need not know the broker's password.
  bool destinations = true;
  bool worker = false;  ///< the same for the broker of a worker
  /// The names of all environment variables, among which misspelt ones are looked for.
  std::vector<std::string> variable_names = {};
  bool receiver = false;                 ///< whether the secrets of [receive] are going to be used
  std::optional<std::string> text = {};  ///< of the file, if it has been read already
  bool among_many = false;               ///< The process serves other stores too.
  std::shared_ptr<const Document> document = {};  ///< `text`, if it has been parsed already
};

/// Something that cannot be used.
struct Problem {
  std::string origin;   ///< "postrider.toml:12", "POSTRIDER_RELAY_BATCH", "--sleep"
  std::string message;  ///< what, why and what to do; no secret
};

/// A value that was set, by the highest that set it.
struct SetValue {
  const Key* key = nullptr;
  int element = -1;  ///< index of the route or schedule, -1 outside of these
  std::string text;  ///< as the file would have it, `${NAME}` not replaced; may hold a secret when
                     ///< the key `expands`
  std::string origin;  ///< as in `Problem`
};

struct Loaded {
  Settings settings;  ///< usable when there is no problem
  std::vector<Problem> problems;
  /// Warnings and notes about what can be used but is probably not meant. They hold no secret.
  std::vector<Finding> findings;
  std::vector<SetValue>
      values;  ///< in the order in which they were met; what has a default is absent
  /// It is set if there are many stores and none is chosen. The settings then have no store, and
  /// only describe the process. With a `store_name`, this request loads a store from the same text.
  std::shared_ptr<const LoadRequest> for_each_store = {};
  bool shares_database = false;  ///< with other stores that the process serves
  bool shares_listener = false;  ///< One listener wakes the relays of all those stores.
  SecretVariables secret_variables = {};
};

/// The value of a key, if it was set.
[[nodiscard]] const SetValue* find_value(const Loaded& loaded, const Key& key, int element);

/// Reports all problems at once. A store need not be set; without one, DATABASE_URL is used.
/// POSTRIDER_TO makes a route for all events if the file has no route.
[[nodiscard]] Loaded load(const LoadRequest& request);
/// Loads one store of a process that serves many. `request` comes from `Loaded::for_each_store`.
[[nodiscard]] Loaded load_store(LoadRequest request, const std::string& name);

}  // namespace postrider::config
