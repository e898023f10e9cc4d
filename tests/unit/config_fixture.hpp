#pragma once
/// \file
/// Loads a configuration from a temporary file and a made-up environment.

#include <gmock/gmock.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>

#include "config/load.hpp"

namespace postrider::config {

/// The value that a route has for a key of a destination. Durations are in milliseconds.
template <class T>
T destination_value(const RouteSettings& route, const std::string& key) {
  return std::get<T>(route.destination_values.at(key));
}

class ConfigTest : public ::testing::Test {
 protected:
  ConfigTest() {
    auto pattern = (std::filesystem::temp_directory_path() / "postrider-config-XXXXXX").string();
    folder_ = ::mkdtemp(pattern.data());
  }
  ~ConfigTest() override { std::filesystem::remove_all(folder_); }

  std::string write(const std::string& name, std::string_view text) const {
    auto path = (folder_ / name).string();
    std::ofstream(path, std::ios::binary) << text;
    return path;
  }

  Loaded load_text(std::string_view text) {
    request_.path = write("postrider.toml", text);
    request_.environment = [this](std::string_view name) -> std::optional<std::string> {
      const auto found = variables_.find(std::string(name));
      if (found == variables_.end()) return std::nullopt;
      return found->second;
    };
    request_.variable_names.clear();
    for (const auto& variable : variables_)
      request_.variable_names.push_back(variable.first);
    return load(request_);
  }

  // "CODE SUBJECT: what fix" of each finding, for a configuration without problems.
  std::vector<std::string> findings(std::string_view text) {
    const auto loaded = load_text(text);
    EXPECT_THAT(loaded.problems, ::testing::IsEmpty()) << loaded.problems.front().message;
    std::vector<std::string> lines;
    for (const auto& each : loaded.findings)
      lines.push_back(each.code + " " + each.subject + ": " + each.what + " " + each.fix);
    return lines;
  }

  // "LINE: message" of each problem.
  std::vector<std::string> problems(std::string_view text) {
    std::vector<std::string> lines;
    for (const auto& problem : load_text(text).problems) {
      auto origin = problem.origin;
      if (origin.starts_with(*request_.path)) origin.erase(0, request_.path->size());
      if (origin.starts_with(":")) origin.erase(0, 1);
      lines.push_back(origin + ": " + problem.message);
    }
    return lines;
  }

  std::filesystem::path folder_;
  std::map<std::string, std::string> variables_;
  LoadRequest request_;
};

}  // namespace postrider::config
