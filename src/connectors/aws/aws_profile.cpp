#include "connectors/aws/aws_profile.hpp"

#include <algorithm>
#include <cctype>
#include <fstream>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "base/http_fields.hpp"
#include "connectors/aws/aws_address.hpp"

namespace postrider::aws {
namespace {

constexpr std::size_t max_file_bytes = 1U << 20U;

std::string stripped(std::string_view text) {
  constexpr std::string_view blank = " \t\r\n";
  const auto first = text.find_first_not_of(blank);
  if (first == std::string_view::npos) return {};
  return std::string(text.substr(first, text.find_last_not_of(blank) - first + 1));
}

/// Replaces $NAME and ${NAME} where that variable is set, and a leading ~.
std::string expanded_path(const AwsConnectionOptions& options, std::string path) {
  for (auto at = path.find('$'); at != std::string::npos; at = path.find('$', at + 1)) {
    const std::size_t brace = path[at + 1] == '{' ? 1 : 0;
    auto end = at + 1 + brace;
    while (std::isalnum(static_cast<unsigned char>(path[end])) != 0 || path[end] == '_')
      ++end;
    const auto value = variable(options, path.substr(at + 1 + brace, end - at - 1 - brace));
    if (value.empty()) continue;
    path.replace(at, end + brace - at, value);
    at += value.size() - 1;
  }
  return path.starts_with("~/") ? variable(options, "HOME") + path.substr(1) : path;
}

std::string shared_file(const AwsConnectionOptions& options, std::string_view path_variable,
                        const std::string& usual_path) {
  const auto path = variable(options, path_variable);
  return read_small_file(expanded_path(options, path.empty() ? usual_path : path)).value_or("");
}

using Sections = std::vector<std::pair<std::string, Profile>>;

struct ParsedFile {
  Sections sections;
  std::string fault;  ///< the first that configparser refuses; it quotes no setting

  void fail(std::string what) {
    if (fault.empty()) fault = std::move(what);
  }
  void begin_section(const std::string& title) {
    const bool is_new =
        std::ranges::find(sections, title, &Sections::value_type::first) == sections.end();
    if (!is_new && title != "DEFAULT") fail("has the section [" + title + "] twice");
    sections.emplace_back(title, Profile());
  }
  void set(const std::string& name, const std::string& value, bool is_nested) {
    auto& [title, settings] = sections.back();
    const bool is_new = settings.insert_or_assign(name, value).second;
    if (!is_new && !is_nested) fail("has a setting twice in [" + title + "]");
  }
};

/// Reads the format of Python's configparser, in which a deeper indentation continues a value.
ParsedFile parse_file(const std::string& file) {
  ParsedFile parsed;
  auto& sections = parsed.sections;
  std::istringstream lines(file);
  std::string key;
  std::size_t key_indent = 0;
  for (std::string raw; std::getline(lines, raw);) {
    const auto line = stripped(raw);
    if (line.empty() || line.starts_with('#') || line.starts_with(';')) continue;
    const auto indent = raw.find_first_not_of(" \t");
    const bool is_nested = !key.empty() && indent > key_indent;
    const auto separator = line.find_first_of("=:");
    const auto title_end = line.rfind(']');
    if (!is_nested && line.starts_with('[') && title_end != std::string::npos) {
      parsed.begin_section(line.substr(1, title_end - 1));
      key.clear();
    } else if (sections.empty()) {
      parsed.fail("has text or a byte order mark before its first section");
    } else if (separator != std::string::npos) {
      auto name = lower_case(stripped(line.substr(0, separator)));
      if (is_nested) {
        name.insert(0, key + '.');
      } else {
        key = name;
        key_indent = indent;
      }
      parsed.set(name, stripped(line.substr(separator + 1)), is_nested);
    } else if (!is_nested) {
      parsed.fail("has a line without = in [" + sections.back().first + "]");
    }
  }
  // Every section inherits from [DEFAULT], which is not the profile [default].
  const auto common =
      std::ranges::find(sections, std::string("DEFAULT"), &Sections::value_type::first);
  const auto inherited = common == sections.end() ? Profile() : common->second;
  for (auto& section : sections)
    section.second.insert(inherited.begin(), inherited.end());
  return parsed;
}

/// Splits at white space as a shell does. An open quote gives no words.
std::vector<std::string> shell_words(std::string_view text) {
  std::vector<std::string> words;
  bool in_word = false;
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote == 0 && (c == ' ' || c == '\t')) {
      in_word = false;
      continue;
    }
    if (!std::exchange(in_word, true)) words.emplace_back();
    const char next = i + 1 < text.size() ? text[i + 1] : '\0';
    if (c == '\\' && (quote == 0 || (quote == '"' && (next == '"' || next == '\\')))) {
      words.back() += next;
      ++i;
    } else if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else if (c == quote) {
      quote = 0;
    } else {
      words.back() += c;
    }
  }
  if (quote != 0) words.clear();
  return words;
}

/// Turns `default` and `profile  "a b"` into `profile default` and `profile a b`. The result is
/// empty for a title that botocore ignores, such as `profile a b`.
std::string config_title(const std::string& title) {
  if (title == "default") return "profile default";
  const auto words = shell_words(title);
  for (const std::string kind : {"profile", "services"}) {
    if (words.size() == 2 && title.starts_with(kind)) return kind + ' ' + words[1];
  }
  return {};
}

Profile section_of(const std::map<std::string, Profile>& file, const std::string& title) {
  const auto found = file.find(title);
  return found == file.end() ? Profile() : found->second;
}

}  // namespace

SharedFiles::SharedFiles(const AwsConnectionOptions& options) : chosen_(options.profile) {
  if (chosen_.empty()) chosen_ = variable(options, "AWS_DEFAULT_PROFILE");
  if (chosen_.empty()) chosen_ = variable(options, "AWS_PROFILE");
  if (chosen_.empty()) chosen_ = "default";
  auto config = parse_file(shared_file(options, "AWS_CONFIG_FILE", "~/.aws/config"));
  for (auto& [title, settings] : config.sections)
    config_[config_title(title)] = std::move(settings);
  auto keys = parse_file(shared_file(options, "AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials"));
  for (auto& [title, settings] : keys.sections)
    credentials_[title] = std::move(settings);
  if (!keys.fault.empty()) fault_ = "The AWS credentials file " + keys.fault + ". Correct it.";
  if (!config.fault.empty()) fault_ = "The AWS config file " + config.fault + ". Correct it.";
}

bool SharedFiles::has_profile(const std::string& name) const {
  return config_.contains("profile " + name) || credentials_.contains(name);
}

Profile SharedFiles::profile(const std::string& name) const {
  auto settings = in_credentials(name);
  settings.merge(in_config(name));
  return settings;
}

Profile SharedFiles::in_config(const std::string& name) const {
  return section_of(config_, "profile " + name);
}

Profile SharedFiles::in_credentials(const std::string& name) const {
  return section_of(credentials_, name);
}

Profile SharedFiles::services(const std::string& name) const {
  return section_of(config_, "services " + name);
}

std::string setting_of(const AwsConnectionOptions& options, const SharedFiles& files,
                       std::string_view variable_name, const std::string& key) {
  const auto value = variable(options, variable_name);
  return value.empty() ? files.profile(files.chosen())[key] : value;
}

bool has_legacy_keys(const AwsConnectionOptions& options) {
  const auto has_keys = [](const Sections::value_type& section) {
    return section.first == "Credentials" && section.second.contains("aws_access_key_id");
  };
  for (const auto* const path : {"/etc/boto.cfg", "~/.boto"}) {
    const auto file = parse_file(shared_file(options, "BOTO_CONFIG", path));
    if (std::ranges::any_of(file.sections, has_keys)) return true;
  }
  return shared_file(options, "AWS_CREDENTIAL_FILE", "").find("AWSAccessKeyId") !=
         std::string::npos;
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
