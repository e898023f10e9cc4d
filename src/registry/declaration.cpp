#include "registry/declaration.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace postrider::registry {

Error unusable(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "registry", ""};
}

Error invalid_options(std::string_view shown_url, const std::vector<std::string>& faults) {
  return unusable(fmt::format("{}: {}", shown_url, fmt::join(faults, " ")));
}

Result<std::string> path_of(const std::string& url, std::string_view example) {
  auto path = url.substr(url.find(':') + 1);
  if (path.empty()) {
    return unusable(fmt::format("'{}' names no file. Write {}.", url, example));
  }
  // sqlite://app.db would silently be a file in the root folder; sqlite:///var/app.db is what some
  // other tools call the absolute path.
  if (path.starts_with("//") && !path.starts_with("///")) {
    return unusable(
        fmt::format("'{}' has a host, which a file URL cannot have. Write {}.", url, example));
  }
  // Environment files keep these, and the name would silently be that of another file.
  if (path.ends_with(' ') || path.ends_with('\t') || path.ends_with('\r') || path.contains(" #")) {
    return unusable("the name of the file ends with a space or a comment. Remove that, as in " +
                    std::string(example) + ".");
  }
  return path;
}

}  // namespace postrider::registry
