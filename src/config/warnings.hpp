#pragma once
/// \file
/// Settings that are well-formed, but do not mean what their author intended, or probably not.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "config/expand.hpp"

namespace postrider::config {

/// An event pattern in the syntax of a broker, of SQL or of a list, or with stray spaces. The
/// finding is an error, unless real event types look like that.
[[nodiscard]] std::optional<Finding> check_pattern_spelling(const std::string& subject,
                                                            std::string_view pattern);

/// Refuses a placeholder such as {type} in the URL of a destination, where nothing replaces it.
[[nodiscard]] std::optional<std::string> url_placeholder_fault(std::string_view url);

/// Refuses sqlite:///app.db, which SQLAlchemy and Django read as a relative path and Postrider does
/// not, unless the absolute path is plausible.
[[nodiscard]] std::optional<std::string> sqlite_path_fault(std::string_view url);

/// The POSTRIDER_ variables among `names` that are not `known`, and that neither a worker nor
/// Kubernetes nor a test has set.
[[nodiscard]] std::vector<Finding> check_variable_names(const std::vector<std::string>& names,
                                                        const std::vector<std::string>& known,
                                                        const Environment& environment);

}  // namespace postrider::config
