// Declares files and standard output to the program. Every build has them.

#include <fmt/format.h>

#include <postrider/publisher/file.hpp>

#include "registry/declaration.hpp"

namespace postrider::registry {
namespace {

Result<Destination> stdout_destination(const std::string& url, const DestinationOptions& given) {
  if (url != "stdout:")
    return unusable(fmt::format("'{}' has extra characters after the scheme. Write stdout:.", url));
  const FileOptions file{"", given.window};
  return Destination{url, true, [file] { return make_file_publisher(file); }};
}

Result<Destination> file_destination(const std::string& url, const DestinationOptions& given) {
  if (url.starts_with("stdout:")) return stdout_destination(url, given);
  const auto path = path_of(url, "file:events.jsonl or file:/var/log/events.jsonl");
  if (!path) return path.error();
  const FileOptions file{*path, given.window};
  return Destination{redacted(url), false, [file] { return make_file_publisher(file); }};
}

}  // namespace

Declaration declare_file() {
  Declaration file;
  file.destination.schemes = {{"file", "file:PATH"}, {"stdout", "stdout:"}};
  file.destination.make = file_destination;
  return file;
}

}  // namespace postrider::registry
