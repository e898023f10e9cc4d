// Read by events of the parser and not by way of a document: a document would let repeated members
// pass, and one of 500,000 nested brackets would be built before anybody looked at it.

#include "runtime/replay/event_record.hpp"

#include <algorithm>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/try.hpp"
#include "config/suggestion.hpp"
#include "config/time_text.hpp"
#include "config/typed_text.hpp"

namespace postrider::runtime {
namespace {

Error refused(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "record", ""};
}

const auto& record_fields = *new std::vector<std::string>{"type",
                                                          "payload",
                                                          "payload_base64",
                                                          "aggregate_type",
                                                          "aggregate_id",
                                                          "aggregate_version",
                                                          "headers",
                                                          "content_type",
                                                          "available_at",
                                                          "id",
                                                          "seq",
                                                          "created_at",
                                                          "erased_at"};

// The field itself is not named, because it could be named after a secret.
std::string unknown_field(const std::string& name) {
  const auto lower = config::lower_case(name);
  const bool is_type = lower == "event_type" || lower == "eventtype";
  if (const auto near = config::nearest(is_type ? "type" : lower, record_fields)) {
    return fmt::format("a field is unknown. Did you mean {}?", *near);
  }
  return fmt::format("a field is unknown. Use only {}.", fmt::join(record_fields, ", "));
}

// nlohmann's interface of a SAX parser; a function that returns false ends the parse.
class RecordReader {
 public:
  using number_integer_t = nlohmann::json::number_integer_t;
  using number_unsigned_t = nlohmann::json::number_unsigned_t;
  using number_float_t = nlohmann::json::number_float_t;
  using string_t = nlohmann::json::string_t;
  using binary_t = nlohmann::json::binary_t;

  explicit RecordReader(std::string_view line) : line_(line), input_(std::string(line)) {}

  Result<NewEvent> read() {
    nlohmann::json::sax_parse(input_, this);
    return event();
  }

  bool null() { return depth_ > 0 || wrong_type("null"); }
  bool boolean(bool value) { return scalar(value ? "true" : "false", "true or false"); }
  bool number_integer(number_integer_t value) { return scalar(std::to_string(value), "a number"); }
  bool number_unsigned(number_unsigned_t value) {
    return scalar(std::to_string(value), "a number");
  }
  bool number_float(number_float_t, const string_t& written) { return scalar(written, "a number"); }
  bool binary(binary_t&) { return wrong_type("binary"); }
  bool start_array(std::size_t) { return in_payload() ? enter() : wrong_type("a list"); }
  bool end_array() { return leave(); }

  bool start_object(std::size_t) {
    const bool allowed = depth_ == 0 || in_payload() || (depth_ == 1 && member_ == "headers");
    return allowed ? enter() : wrong_type("an object");
  }
  bool end_object() { return leave(); }

  bool key(string_t& name) {
    if (depth_ > 1 && in_payload()) return true;
    if (depth_ == 2) {
      header_ = name;
      if (headers_.count(name) != 0) return fail("a header is given twice. Remove one.");
      return true;
    }
    member_ = name;
    if (std::ranges::count(record_fields, name) == 0) return fail(unknown_field(name));
    if (!seen_.insert(name).second) return fail(name + " is given twice. Remove one.");
    return true;
  }

  bool string(string_t& text) {
    if (depth_ == 0 || (depth_ == 1 && member_ == "headers")) return wrong_type("a string");
    return store(std::move(text));
  }

  bool parse_error(std::size_t position, const std::string&, const nlohmann::json::exception&) {
    return fail(fmt::format(
        "it is not valid JSON at byte {}. Write one complete object per line, and save the file "
        "as UTF-8, not as UTF-16.",
        position));
  }

 private:
  Result<NewEvent> event() {
    if (!fault_.empty()) return refused(fault_);
    NewEvent event;
    POSTRIDER_TRY(read_id(event));
    POSTRIDER_TRY(read_aggregate(event));
    POSTRIDER_TRY(read_version(event));
    POSTRIDER_TRY(read_time("available_at", event.available_at));
    POSTRIDER_TRY(read_time("created_at", event.created_at));
    POSTRIDER_TRY(read_payload(event));
    const auto* type = text("type");
    if (type == nullptr) return refused("type is missing. Specify the event's type.");
    event.type = *type;
    if (const auto* content_type = text("content_type")) event.content_type = *content_type;
    event.headers = std::move(headers_);
    return event;
  }

  Result<void> read_id(NewEvent& event) const {
    const auto* id = text("id");
    if (id == nullptr) return {};
    const auto uuid = Uuid::parse(*id);
    if (!uuid)
      return refused(
          "id is not a UUID. Omit it to generate one. The id of your own row belongs in "
          "aggregate_id.");
    event.id = EventId(*uuid);
    return {};
  }

  Result<void> read_aggregate(NewEvent& event) const {
    const auto* type = text("aggregate_type");
    const auto* id = text("aggregate_id");
    if ((type == nullptr) != (id == nullptr)) {
      return refused("only one of aggregate_type and aggregate_id is set. Set both or neither.");
    }
    if (type != nullptr) event.aggregate = Aggregate{*type, *id};
    return {};
  }

  Result<void> read_version(NewEvent& event) const {
    const auto* version = text("aggregate_version");
    if (version == nullptr) return {};
    const auto number = config::parse_integer(*version);
    if (!number) {
      return refused("aggregate_version is not a 64-bit integer. Correct it or omit it.");
    }
    event.aggregate_version = number;
    return {};
  }

  Result<void> read_time(std::string_view field, std::optional<Timestamp>& time) const {
    const auto* written = text(field);
    if (written == nullptr) return {};
    time = config::parse_time(*written);
    if (time) return {};
    return refused(fmt::format("{} is not a time. Write {}.", field, config::time_advice));
  }

  Result<void> read_payload(NewEvent& event) const {
    const auto* plain = text("payload");
    const auto* encoded = text("payload_base64");
    if (plain != nullptr && encoded != nullptr) {
      return refused("payload and payload_base64 are both given. Remove one.");
    }
    if (plain != nullptr) event.payload = *plain;
    if (encoded == nullptr) return {};
    auto decoded = decode_base64(*encoded);
    if (!decoded) return refused("payload_base64 is not valid padded base64. Encode it again.");
    event.payload = std::move(decoded).value();
    return {};
  }

  const std::string* text(std::string_view name) const {
    const auto found = texts_.find(name);
    return found == texts_.end() ? nullptr : &found->second;
  }

  [[nodiscard]] bool in_payload() const { return depth_ > 0 && member_ == "payload"; }

  // The parser has read no further than the bracket that it reports.
  std::size_t bytes_read() {
    return static_cast<std::size_t>(
        std::streamoff(input_.rdbuf()->pubseekoff(0, std::ios::cur, std::ios::in)));
  }

  bool enter() {
    if (depth_ == 1) payload_begin_ = bytes_read() - 1;
    ++depth_;
    return true;
  }

  // The payload is copied from the line, so that its numbers and the order of its fields stay.
  bool leave() {
    --depth_;
    if (depth_ != 1 || !in_payload()) return true;
    return store(std::string(line_.substr(payload_begin_, bytes_read() - payload_begin_)));
  }

  /// Takes a number or a boolean as the characters that it is written with.
  bool scalar(std::string written, std::string_view kind) {
    const bool integer =
        config::is_digits(std::string_view(written).substr(written.starts_with('-') ? 1 : 0));
    const bool takes_integer = member_ == "aggregate_id" || member_ == "aggregate_version" ||
                               member_ == "seq" || member_ == "id";
    const bool allowed = in_payload() || depth_ == 2 || (integer && takes_integer);
    return allowed ? store(std::move(written)) : wrong_type(kind);
  }

  bool store(std::string value) {
    if (depth_ == 1) {
      texts_[member_] = std::move(value);
    } else if (!in_payload()) {
      headers_[header_] = std::move(value);
    }
    return true;
  }

  // Known members only: an unknown one could be named after a secret.
  std::string where() const {
    if (depth_ == 0) return "the record";
    return depth_ == 2 ? "a header" : member_;
  }
  bool wrong_type(std::string_view kind) {
    const auto wanted = depth_ == 0 || member_ == "headers" ? "an object" : "a string";
    return fail(
        fmt::format("{} is {}. It must be {}.", where(), kind, depth_ == 2 ? "a string" : wanted));
  }
  bool fail(std::string fault) {
    fault_ = std::move(fault);
    return false;
  }

  std::string_view line_;
  std::istringstream input_;
  std::size_t payload_begin_ = 0;
  int depth_ = 0;
  std::string member_;
  std::string header_;
  std::set<std::string> seen_;
  std::map<std::string, std::string, std::less<>> texts_;
  Headers headers_;
  std::string fault_;
};

int base64_value(char c) {
  if (c >= 'A' && c <= 'Z') return c - 'A';
  if (c >= 'a' && c <= 'z') return c - 'a' + 26;
  if (c >= '0' && c <= '9') return c - '0' + 52;
  if (c == '+') return 62;
  return c == '/' ? 63 : -1;
}

}  // namespace

std::optional<std::string> decode_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  const auto padding = static_cast<std::size_t>(text.ends_with("==") ? 2 : text.ends_with('='));
  std::string bytes;
  bytes.reserve(text.size() / 4 * 3);
  std::uint32_t bits = 0;
  int count = 0;
  for (const char c : text.substr(0, text.size() - padding)) {
    const int value = base64_value(c);
    if (value < 0) return std::nullopt;
    bits = bits << 6U | static_cast<std::uint32_t>(value);
    count += 6;
    if (count < 8) continue;
    count -= 8;
    bytes.push_back(static_cast<char>(bits >> static_cast<unsigned>(count) & 0xFFU));
  }
  // Bits that no byte takes must be zero, or two texts would mean the same bytes.
  if ((bits & ((1U << static_cast<unsigned>(count)) - 1U)) != 0) return std::nullopt;
  return bytes;
}

Result<NewEvent> parse_event_record(std::string_view line) {
  if (config::trimmed(line).starts_with('[')) {
    return refused("the record is a list. Write one object per line, as `jq -c '.[]'` does.");
  }
  // The parser would take a zero byte for the end of the line, and ignore the rest.
  auto event = RecordReader(line).read();
  if (!event || line.find('\0') == std::string_view::npos) return event;
  return refused("a zero byte follows the record. Write one complete object per line.");
}

}  // namespace postrider::runtime
