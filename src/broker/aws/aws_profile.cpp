#include "broker/aws/aws_profile.hpp"

#include <fstream>
#include <sstream>
#include <string_view>

#include "base/http_fields.hpp"
#include "broker/aws/aws_address.hpp"

namespace postrider::aws {
namespace {

constexpr std::size_t max_file_bytes = 1U << 20U;

std::string stripped(std::string_view text) {
  constexpr std::string_view blank = " \t\r\n";
  const auto first = text.find_first_not_of(blank);
  if (first == std::string_view::npos) return {};
  return std::string(text.substr(first, text.find_last_not_of(blank) - first + 1));
}

std::string shared_file(const AwsConnectionOptions& options, std::string_view path_variable,
                        const std::string& name) {
  auto path = variable(options, path_variable);
  if (path.empty()) path = "~/.aws/" + name;
  if (path.starts_with("~/")) path = variable(options, "HOME") + path.substr(1);
  return read_small_file(path).value_or("");
}

void read_section(const std::string& file, const std::string& section, Profile& profile) {
  std::istringstream lines(file);
  bool is_inside = false;
  for (std::string line; std::getline(lines, line);) {
    line = stripped(line);
    if (line.starts_with('#') || line.starts_with(';')) continue;
    if (line.starts_with('[')) {
      is_inside = stripped(line.substr(1, line.find(']') - 1)) == section;
    } else if (const auto equals = line.find('='); is_inside && equals != std::string::npos) {
      profile[lower_case(stripped(line.substr(0, equals)))] = stripped(line.substr(equals + 1));
    }
  }
}

}  // namespace

Profile read_profile(const AwsConnectionOptions& options, const std::string& name) {
  Profile profile;
  const auto config = shared_file(options, "AWS_CONFIG_FILE", "config");
  if (name == "default") read_section(config, name, profile);
  read_section(config, "profile " + name, profile);
  read_section(shared_file(options, "AWS_SHARED_CREDENTIALS_FILE", "credentials"), name, profile);
  return profile;
}

std::optional<std::string> read_small_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string content(max_file_bytes + 1, '\0');
  file.read(content.data(), std::ssize(content));
  if (!file.eof() || file.bad()) return std::nullopt;
  content.resize(static_cast<std::size_t>(file.gcount()));
  return stripped(content);
}

}  // namespace postrider::aws
