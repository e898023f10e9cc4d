#include "config/expand.hpp"

#include <algorithm>
#include <fstream>
#include <utility>

#include <fmt/format.h>

#include "base/percent_encoding.hpp"
#include "config/typed_text.hpp"

namespace postrider::config {
namespace {

constexpr std::size_t most_secret_bytes = 64U << 10U;  // a mistaken path must not fill the memory

Error unusable(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "config", ""};
}

Result<std::string> variable(const std::string& name, const Environment& environment) {
  const auto is_word = [](char c) {
    return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  };
  if (name.empty() || !std::all_of(name.begin(), name.end(), is_word)) {
    return unusable(
        "'${' is not followed by a variable name. Write ${NAME}, ${file:PATH}, or $${ for the "
        "characters themselves.");
  }
  const auto value = environment(name);
  if (!value || without_final_line_breaks(*value).empty()) {
    return unusable(fmt::format("the environment variable {} is {}. Set it for this process.", name,
                                value ? "empty" : "not set"));
  }
  return std::string(without_final_line_breaks(*value));
}

/// Removes what an editor adds around a value. Spaces in the value's own line are kept.
std::string_view value_in_file(std::string_view content) {
  if (content.starts_with(utf8_byte_order_mark)) content.remove_prefix(utf8_byte_order_mark.size());
  const auto last = content.find_last_not_of(" \t\r\n");
  if (last == std::string_view::npos) return without_final_line_breaks(content);
  content = content.substr(0, content.find_first_of("\r\n", last));
  content.remove_prefix(content.find_first_not_of("\r\n"));
  return content;
}

Result<std::string> file_content(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string content(most_secret_bytes + 2, '\0');  // A line break may follow the value.
  file.read(content.data(), static_cast<std::streamsize>(content.size()));
  content.resize(static_cast<std::size_t>(file.gcount()));
  if (!file.is_open() || file.bad()) {
    return unusable(
        fmt::format("the file '{}' cannot be read. Check its path and permissions.", path));
  }
  if (is_utf16(content)) {
    return unusable(fmt::format("the file '{}' is encoded in UTF-16. Save it as UTF-8.", path));
  }
  const auto value = value_in_file(content);
  if (value.empty() || content.size() > most_secret_bytes + 1 || value.size() > most_secret_bytes) {
    return unusable(fmt::format("the file '{}' is {}. It must hold one value.", path,
                                value.empty() ? "empty" : "too large"));
  }
  return std::string(value);
}

Result<std::string> resolve(const std::string& reference, const Environment& environment) {
  constexpr std::string_view file_mark = "file:";
  if (reference.starts_with(file_mark)) return file_content(reference.substr(file_mark.size()));
  return variable(reference, environment);
}

/// A reference with its value, and the literal characters before it.
struct Reference {
  std::string before;
  std::string name;
  std::string value;
};

struct ParsedText {
  std::vector<Reference> references;
  std::string rest;
};

Result<ParsedText> resolve_all(std::string_view text, const Environment& environment) {
  ParsedText parsed;
  for (auto mark = text.find("${"); mark != std::string_view::npos; mark = text.find("${")) {
    if (mark > 0 && text[mark - 1] == '$') {
      parsed.rest.append(text.substr(0, mark - 1)).append("${");
      text.remove_prefix(mark + 2);
      continue;
    }
    const auto end = text.find('}', mark);
    if (end == std::string_view::npos) {
      return unusable("'${' is not closed by '}'. Close it, or write $${ for the characters.");
    }
    std::string name(text.substr(mark + 2, end - mark - 2));
    auto value = resolve(name, environment);
    if (!value) return value.error();
    parsed.rest.append(text.substr(0, mark));
    parsed.references.push_back(
        {std::exchange(parsed.rest, {}), std::move(name), std::move(value).value()});
    text.remove_prefix(end + 1);
  }
  parsed.rest.append(text);
  return parsed;
}

/// Where in a URL a reference is.
enum class UrlPart { verbatim, data, host, start_of_http_path, http_path };

/// `before` is the URL up to the reference, and `after` has the literal characters that follow.
UrlPart url_part(std::string_view before, std::string_view after) {
  const auto scheme_end = before.find("://");
  if (scheme_end == std::string_view::npos) return UrlPart::data;
  const auto scheme = lower_case(trimmed(before.substr(0, scheme_end)));
  if (scheme == "file" || scheme.starts_with("sqlite")) return UrlPart::verbatim;
  const auto body = before.substr(scheme_end + 3);
  if (body.find('?') != std::string_view::npos) return UrlPart::data;
  if (const auto slash = body.find('/'); slash != std::string_view::npos) {
    if (scheme != "http" && scheme != "https") return UrlPart::data;
    return slash + 1 == body.size() ? UrlPart::start_of_http_path : UrlPart::http_path;
  }
  return after.find('@') < after.find('/') ? UrlPart::data : UrlPart::host;
}

/// Whether `value` is a socket's path or an IPv6 address without brackets. libpq reads these from
/// the place of a host only when they are percent-encoded.
bool needs_encoding_as_host(std::string_view before, std::string_view value) {
  if (!before.ends_with('/') && !before.ends_with('@') && !before.ends_with(',')) return false;
  return value.starts_with('/') || value.starts_with('@') ||
         (std::ranges::count(value, ':') > 1 && value.find_first_of("[,@") == value.npos);
}

void append_to_url(Expansion& url, const Reference& reference, std::string_view after) {
  std::string_view value = reference.value;
  const auto part = url_part(url.text, after);
  const bool in_path = part == UrlPart::start_of_http_path || part == UrlPart::http_path;
  const std::string_view kept = part == UrlPart::start_of_http_path ? "/" : "";
  if (in_path && value.find_first_of(kept.empty() ? "/?" : "?") != std::string_view::npos) {
    url.encoded_paths.push_back("${" + reference.name + "}");
  }
  if (!kept.empty() && value.starts_with('/')) value.remove_prefix(1);
  const bool verbatim = part == UrlPart::verbatim ||
                        (part == UrlPart::host && !needs_encoding_as_host(url.text, value));
  url.text += verbatim ? std::string(value) : uri_encoded(value, kept);
}

using Span = std::pair<std::size_t, std::size_t>;  // begin and end

std::string mask_in_path(std::string url, const std::vector<Span>& spans) {
  const auto scheme_end = url.find("://");
  if (scheme_end == std::string::npos) return url;
  const auto path = url.find_first_of("/?", scheme_end + 3);
  if (path == std::string::npos) return url;
  for (auto span = spans.rbegin(); span != spans.rend(); ++span) {
    const auto begin = std::max(span->first, path + 1);
    if (begin < span->second) url.replace(begin, span->second - begin, "***");
  }
  return url;
}

}  // namespace

std::vector<std::string> references_in(std::string_view text, std::string_view opening) {
  std::vector<std::string> names;
  for (auto at = text.find(opening); at != text.npos; at = text.find(opening, at + 1)) {
    const auto from = at + opening.size();
    const auto end = text.find('}', from);
    if (end != text.npos) names.emplace_back(text.substr(from, end - from));
  }
  return names;
}

Result<Expansion> expand(std::string_view text, const Environment& environment) {
  const auto parsed = resolve_all(text, environment);
  if (!parsed) return parsed.error();
  std::string literals;
  for (const auto& reference : parsed->references)
    literals += reference.before;
  literals += parsed->rest;
  const bool url = literals.find("://") != std::string::npos;

  Expansion expansion;
  std::vector<Span> spans;
  std::string_view after = literals;
  for (const auto& reference : parsed->references) {
    after.remove_prefix(reference.before.size());
    expansion.text += reference.before;
    const auto begin = expansion.text.size();
    if (url) {
      append_to_url(expansion, reference, after);
    } else {
      expansion.text += reference.value;
    }
    spans.emplace_back(begin, expansion.text.size());
  }
  expansion.text += parsed->rest;
  expansion.with_masked_path = mask_in_path(expansion.text, spans);
  return expansion;
}

}  // namespace postrider::config
