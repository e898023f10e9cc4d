#include "connectors/mail/mail_payload.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/http_fields.hpp"
#include "base/percent_encoding.hpp"
#include "base/utf8.hpp"
#include "connectors/common/message_limits.hpp"

namespace postrider::mail {
namespace {

using Json = nlohmann::json;

constexpr std::size_t max_recipients = 100;  // what RFC 5321 requires a server to accept
constexpr std::size_t max_header_text_bytes = 2000;
/// Percent-encoded it still fits into one header line of 998 bytes.
constexpr std::size_t max_label_bytes = 255;
constexpr std::size_t max_extra_header_bytes = 8000;
/// A header is folded only at spaces, and a line may have 998 bytes with the header's name.
constexpr std::size_t max_header_word_bytes = 900;
/// Bounds the parsed document, which can be many times the size of its text.
constexpr std::size_t max_json_tokens = 10'000;

constexpr auto mail_fields = std::to_array<std::string_view>(
    {"to", "cc", "bcc", "reply_to", "subject", "text", "html", "attachments", "from", "headers"});
constexpr auto attachment_fields =
    std::to_array<std::string_view>({"filename", "content_type", "content_base64"});
constexpr auto mailbox_fields = std::to_array<std::string_view>({"name", "address"});

/// Null is treated as absent, because SQL's JSON functions write it for a NULL column.
const Json* field_of(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found == object.end() || found->is_null() ? nullptr : &*found;
}

bool is_media_type(std::string_view text) {
  const auto type = text.substr(0, text.find(';'));
  const auto slash = type.find('/');
  return slash != std::string_view::npos && is_http_token(type.substr(0, slash)) &&
         is_http_token(type.substr(slash + 1)) && !lower_case(type).starts_with("multipart/") &&
         std::ranges::all_of(text, [](char c) { return c >= ' ' && c < '\x7f'; });
}

bool is_header_value(std::string_view text) {
  if (first_control(text) || text.size() > max_extra_header_bytes) return false;
  // The longest stretch in which `mime_message` finds no place to fold.
  std::size_t word = 0;
  for (std::size_t i = 0; i < text.size() && word <= max_header_word_bytes; ++i)
    word = can_fold_at(text, i) ? 0 : word + 1;
  return word <= max_header_word_bytes;
}

/// The URLs of RFC 2369's List- headers must be ASCII, and no reader decodes encoded words there.
std::string with_ascii_urls(std::string_view name, const std::string& value) {
  const auto lower = lower_case(name);
  if (!lower.starts_with("list-") || lower == "list-id") return value;
  return percent_encoded(value, [](char c, std::size_t) { return is_ascii({&c, 1}); });
}

bool is_listed(const std::vector<std::string>& list, std::string_view entry) {
  return std::ranges::find(list, lower_case(entry)) != list.end();
}

/// Reads a whole payload, and remembers its first fault.
class PayloadReader {
 public:
  explicit PayloadReader(const Allowances& allowed) : allowed_(allowed) {}

  Result<Mail> read(const Json& payload) {
    check_fields(payload, "The payload", mail_fields);
    Mail mail{mailboxes(payload, "to"),
              mailboxes(payload, "cc"),
              mailboxes(payload, "bcc"),
              mailboxes(payload, "reply_to"),
              string(payload, "subject", max_header_text_bytes),
              string(payload, "text", max_payload_bytes),
              string(payload, "html", max_payload_bytes),
              attachments(payload),
              sender(payload),
              headers(payload)};
    if (mail.to.empty()) fail("to is missing. Give an address, or a list of them.");
    if (field_of(payload, "subject") == nullptr) fail("subject is missing. Give a string.");
    if (field_of(payload, "text") == nullptr && mail.html.empty()) {
      fail("text is missing. Give text, html or both.");
    }
    if (mail.recipients().size() > max_recipients) {
      fail(fmt::format("The mail has more than {} recipients. Write several events.",
                       max_recipients));
    }
    if (fault_.empty()) return mail;
    return Error{ErrorCode::invalid_argument, Disposition::reject, fault_, "mail", ""};
  }

 private:
  void fail(std::string fault) {
    if (fault_.empty()) fault_ = std::move(fault);
  }

  void check_fields(const Json& object, std::string_view what,
                    std::span<const std::string_view> known) {
    const auto present = std::ranges::count_if(
        known, [&](std::string_view name) { return object.contains(std::string(name)); });
    if (object.is_object() && std::cmp_equal(present, object.size())) return;
    fail(fmt::format("{} must be a JSON object with no other fields than {}.", what,
                     fmt::join(known, ", ")));
  }

  std::string string(const Json& object, const char* name, std::size_t max_bytes) {
    const auto* const value = field_of(object, name);
    if (value == nullptr) return {};
    if (value->is_string() && value->get_ref<const std::string&>().size() <= max_bytes) {
      return value->get<std::string>();
    }
    fail(fmt::format("{} must be a string of at most {} bytes.", name, max_bytes));
    return {};
  }

  std::optional<Mailbox> mailbox(const Json& value) {
    if (value.is_string()) return parse_mailbox(value.get_ref<const std::string&>());
    if (!value.is_object()) return std::nullopt;
    check_fields(value, "An address with a name", mailbox_fields);
    const auto name = string(value, "name", max_header_text_bytes);
    const auto address = parse_address(string(value, "address", max_header_text_bytes));
    return address ? std::optional(Mailbox{name, *address}) : std::nullopt;
  }

  std::optional<Mailbox> sender(const Json& payload) {
    const auto given = mailboxes(payload, "from");
    if (given.empty()) return std::nullopt;
    const auto& address = given.front().address;
    if (given.size() > 1 || !(is_listed(allowed_.senders, address) ||
                              is_listed(allowed_.senders, address.substr(address.find('@'))))) {
      fail("from must be one address that the route allows. Add it to allowed_senders.");
    }
    return given.front();
  }

  std::vector<std::pair<std::string, std::string>> headers(const Json& payload) {
    std::vector<std::pair<std::string, std::string>> all;
    const auto* const object = field_of(payload, "headers");
    if (object == nullptr) return all;
    if (!object->is_object()) fail("headers must be a JSON object of names and strings.");
    for (const auto& [name, value] : object->items()) {
      if (value.is_null()) continue;
      auto text = value.is_string() ? with_ascii_urls(name, value.get<std::string>()) : "";
      if (!is_listed(allowed_.headers, name)) {
        fail("headers has a name that the route does not allow. Add it to allowed_headers.");
      } else if (!value.is_string() || !is_header_value(text)) {
        fail(
            fmt::format("The header {} must be a string of one line, with at most {} bytes and no "
                        "word of more than {}.",
                        name, max_extra_header_bytes, max_header_word_bytes));
      } else {
        all.emplace_back(name, std::move(text));
      }
    }
    return all;
  }

  std::vector<Mailbox> mailboxes(const Json& payload, const char* name) {
    std::vector<Mailbox> all;
    const auto* const value = field_of(payload, name);
    const auto count = value == nullptr ? 0 : value->is_array() ? value->size() : 1;
    for (std::size_t i = 0; i < count; ++i) {
      auto one = mailbox(value->is_array() ? (*value)[i] : *value);
      if (!one || one->name.size() > max_header_text_bytes) {
        fail(
            fmt::format("Entry {} of {} is not one address. Write \"a@example.com\" or "
                        "{{\"name\": …, \"address\": …}}, and several as a JSON array.",
                        i + 1, name));
        break;
      }
      all.push_back(std::move(*one));
    }
    return all;
  }

  Attachment attachment(const Json& value) {
    check_fields(value, "An attachment", attachment_fields);
    Attachment read{string(value, "filename", max_label_bytes),
                    string(value, "content_type", max_label_bytes),
                    string(value, "content_base64", max_payload_bytes)};
    if (read.content_type.empty()) read.content_type = "application/octet-stream";
    // PostgreSQL's encode() and MariaDB's TO_BASE64() break their lines.
    std::erase_if(read.base64, [](char c) { return c == '\r' || c == '\n'; });
    if (read.filename.empty()) fail("An attachment has no filename. Give one.");
    if (!is_media_type(read.content_type)) {
      fail("An attachment's content_type is invalid. Write it like application/pdf.");
    }
    if (field_of(value, "content_base64") == nullptr || !decode_base64(read.base64)) {
      fail("An attachment's content_base64 is missing or invalid. Give base64 with padding.");
    }
    return read;
  }

  std::vector<Attachment> attachments(const Json& payload) {
    std::vector<Attachment> all;
    const auto* const list = field_of(payload, "attachments");
    if (list != nullptr && !list->is_array()) fail("attachments must be a JSON array.");
    for (std::size_t i = 0; list != nullptr && fault_.empty() && i < list->size(); ++i)
      all.push_back(attachment((*list)[i]));
    return all;
  }

  const Allowances& allowed_;
  std::string fault_;
};

/// Counts the punctuation outside of strings.
std::size_t tokens_in(std::string_view json) {
  std::size_t tokens = 0;
  bool in_string = false;
  for (std::size_t i = 0; i < json.size(); ++i) {
    const char c = json[i];
    if (c == '\\') ++i;
    if (c == '"') in_string = !in_string;
    if (!in_string && (c == '[' || c == '{' || c == ',')) ++tokens;
  }
  return tokens;
}

}  // namespace

std::vector<std::string> Mail::recipients() const {
  std::vector<std::string> addresses;
  for (const auto* const list : {&to, &cc, &bcc}) {
    for (const auto& mailbox : *list)
      addresses.push_back(mailbox.address);
  }
  return addresses;
}

Result<Mail> parse_payload(std::string_view payload, const Allowances& allowed) {
  const auto fits = publisher::check_bytes("The payload", payload.size(), max_payload_bytes);
  if (!fits) return fits.error();
  if (tokens_in(payload) > max_json_tokens) {
    return Error{ErrorCode::limit_exceeded, Disposition::reject,
                 fmt::format("The payload has more than {} JSON values. Write several events.",
                             max_json_tokens),
                 "mail", ""};
  }
  return PayloadReader(allowed).read(Json::parse(payload, nullptr, /*allow_exceptions=*/false));
}

}  // namespace postrider::mail
