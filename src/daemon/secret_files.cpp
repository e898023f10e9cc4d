#include "daemon/secret_files.hpp"

#include <sys/stat.h>

#include <set>

#include <fmt/format.h>

#include "registry/registry.hpp"

namespace postrider::cli {
namespace {

// Whether the value itself holds a secret, and not only where it stands.
bool holds_secret(std::string_view text) {
  const auto shown = registry::redacted(text);
  if (shown == text) return false;
  // A reference in the place of the password is masked like one.
  return text.find("${") == std::string_view::npos;
}

struct SecretFile {
  std::string path;
  std::string holds;
};

std::set<std::string> paths_of_keys(const config::RouteSettings& route) {
  std::set<std::string> paths;
  for (const auto& key : config::all_keys()) {
    if (!key.names_secret_file) continue;
    const auto given = route.destination_values.find(full_name(key));
    if (given != route.destination_values.end()) paths.insert(std::get<std::string>(given->second));
  }
  return paths;
}

std::vector<SecretFile> secret_files(const config::Loaded& loaded,
                                     const std::optional<std::string>& path) {
  std::vector<SecretFile> files;
  for (const auto& value : loaded.values) {
    if (!value.key->expands) continue;
    for (auto& file : config::references_in(value.text, "${file:"))
      files.push_back({std::move(file), full_name(*value.key)});
    const bool in_file = path && value.origin.starts_with(*path + ":");
    const bool literal = value.key->secret
                             ? value.text.find(config::secret_mask) != std::string::npos
                             : holds_secret(value.text);
    if (in_file && literal) files.push_back({*path, full_name(*value.key)});
  }
  for (const auto& route : loaded.settings.routes) {
    for (const auto& file : paths_of_keys(route))
      files.push_back({file, "key_file"});
  }
  files.push_back({loaded.settings.admin.key_file, "admin.key_file"});
  return files;
}

void diagnose_file(const SecretFile& file, std::vector<Finding>& findings) {
  struct stat about {};
  if (::stat(file.path.c_str(), &about) != 0) return;  // what needs it says so
  const auto mode = about.st_mode & 0777U;
  if ((mode & 0007U) == 0) return;
  findings.push_back(
      {"secret_file_open", FindingSeverity::warning, file.path,
       fmt::format("the file has mode {:04o} and contains the secret of {}.", mode, file.holds),
       "Every user of this machine can read or change it.",
       fmt::format("chmod o-rwx {}", file.path)});
}

}  // namespace

std::vector<Finding> diagnose_secret_files(const config::Loaded& loaded,
                                           const std::optional<std::string>& path) {
  std::vector<Finding> findings;
  for (const auto& file : secret_files(loaded, path))
    diagnose_file(file, findings);
  return findings;
}

}  // namespace postrider::cli
