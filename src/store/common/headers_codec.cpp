#include "store/common/headers_codec.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/utf8.hpp"
#include "values/event_bytes.hpp"

namespace postrider::store {
namespace {

using Json = nlohmann::json;

Error invalid(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "headers", ""};
}

/// Takes the parser's events as they come. No tree is built and nothing recurses, so hostile text
/// costs no more than a multiple of its own length.
class HeadersReader {
 public:
  using number_integer_t = Json::number_integer_t;
  using number_unsigned_t = Json::number_unsigned_t;
  using number_float_t = Json::number_float_t;
  using string_t = Json::string_t;
  using binary_t = Json::binary_t;

  bool null() {
    if (depth_ != in_headers) return take("null");
    headers_.erase(name_);
    return true;
  }
  bool boolean(bool value) { return take(value ? "true" : "false"); }
  bool number_integer(number_integer_t value) { return take(std::to_string(value)); }
  bool number_unsigned(number_unsigned_t value) { return take(std::to_string(value)); }
  bool number_float(number_float_t, const string_t& text) { return take(text); }
  bool string(string_t& value) { return take(nested() ? Json(value).dump() : std::move(value)); }
  bool binary(binary_t&) { return refuse(); }

  bool start_object(std::size_t) { return open('{'); }
  bool key(string_t& name) {
    if (nested()) {
      append(Json(name).dump() + ':');
    } else {
      name_ = std::move(name);
    }
    return true;
  }
  bool end_object() { return close('}'); }
  bool start_array(std::size_t) { return depth_ == 0 ? refuse() : open('['); }
  bool end_array() { return close(']'); }

  // The parser's own sentence is not used: it quotes the text that it could not read.
  template <class Exception>
  bool parse_error(std::size_t position, const std::string&, const Exception&) {
    fault_ = fmt::format("headers are not valid JSON at byte {}. Write one JSON object.", position);
    return false;
  }

  Result<Headers> take_result() {
    if (!fault_.empty()) return invalid(std::move(fault_));
    return std::move(headers_);
  }

 private:
  static constexpr std::size_t in_headers = 1;

  [[nodiscard]] bool nested() const { return depth_ > in_headers; }

  bool take(std::string value) {
    if (depth_ == 0) return refuse();
    if (nested()) {
      append(value);
    } else {
      headers_.insert_or_assign(std::move(name_), std::move(value));
    }
    return true;
  }

  bool open(char bracket) {
    ++depth_;
    if (nested()) append({&bracket, 1});
    return true;
  }

  bool close(char bracket) {
    if (--depth_ == 0) return true;
    nested_text_ += bracket;
    return nested() || take(std::exchange(nested_text_, {}));
  }

  /// Adds a value or a key to the text of a nested value, after a comma unless it comes first.
  void append(std::string_view text) {
    const bool first = nested_text_.empty() || nested_text_.ends_with('{') ||
                       nested_text_.ends_with('[') || nested_text_.ends_with(':');
    if (!first) nested_text_ += ',';
    nested_text_ += text;
  }

  bool refuse() {
    fault_ = "headers are not a JSON object. Write one object of strings.";
    return false;
  }

  std::size_t depth_ = 0;
  std::string name_;
  std::string nested_text_;
  Headers headers_;
  std::string fault_;
};

Result<Headers> parse_headers(std::string_view json) {
  HeadersReader reader;
  // What it returns is told by the reader as well, with its reason.
  static_cast<void>(Json::sax_parse(json.begin(), json.end(), &reader));
  return reader.take_result();
}

/// Whether `text` has an escape of a surrogate at `at`, whose second digit is one of `digits`.
bool is_surrogate_escape(std::string_view text, std::size_t at, std::string_view digits) {
  const auto escape = text.substr(std::min(at, text.size()), 6);
  return escape.size() == 6 && (escape.starts_with("\\ud") || escape.starts_with("\\uD")) &&
         digits.find(escape[3]) != std::string_view::npos;
}

/// JavaScript writes half a surrogate pair when a string was cut inside an emoji. Databases accept
/// that as JSON, but UTF-8 has no form for it, so it becomes the replacement character.
std::string without_lone_surrogates(std::string_view json) {
  constexpr std::string_view high = "89abAB";
  constexpr std::string_view low = "cdefCDEF";
  std::string text(json);
  for (auto at = text.find('\\'); at != std::string::npos; at = text.find('\\', at + 2)) {
    if (is_surrogate_escape(text, at, high) && is_surrogate_escape(text, at + 6, low)) {
      at += 6;
    } else if (is_surrogate_escape(text, at, high) || is_surrogate_escape(text, at, low)) {
      text.replace(at + 2, 4, "fffd");
    }
  }
  return text;
}

Result<void> check_utf8(std::string_view what, std::string_view text) {
  if (const auto at = first_invalid_utf8(text)) {
    return invalid(
        fmt::format("a header's {} is not valid UTF-8 at byte {}. Put bytes into the payload only.",
                    what, *at));
  }
  return {};
}

}  // namespace

Result<std::string> encode_headers(const Headers& headers) {
  Json object = Json::object();
  for (const auto& [name, value] : headers) {
    if (auto checked = check_utf8("name", name); !checked) return checked.error();
    if (auto checked = check_utf8("value", value); !checked) return checked.error();
    object[name] = value;
  }
  return object.dump();
}

Result<Headers> decode_headers(std::string_view json) {
  if (json.size() > most_header_text_bytes) {
    return invalid(
        fmt::format("headers are {} bytes long and the maximum is {}. Move some into the payload.",
                    json.size(), most_header_text_bytes));
  }
  auto headers = parse_headers(json);
  if (headers) return headers;
  return parse_headers(without_lone_surrogates(json));
}

}  // namespace postrider::store
