#include "connectors/http/http_message.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/http_fields.hpp"
#include "base/percent_encoding.hpp"
#include "connectors/common/message_limits.hpp"
#include "connectors/common/transport_headers.hpp"

namespace postrider::http {
namespace {

constexpr std::string_view type_header = "postrider-type";
constexpr std::string_view reserved_prefix = "postrider-header-";

constexpr std::array reserved_prefixes{std::string_view("postrider-"), std::string_view("webhook-"),
                                       std::string_view("proxy-"), std::string_view("sec-")};
// Those of the connection and of the request's form, and those by which a sender shows who it is:
// an event must not speak in the route's name.
constexpr std::array<std::string_view, 21> reserved_names{"accept-encoding",
                                                          "authorization",
                                                          "connection",
                                                          "content-encoding",
                                                          "content-length",
                                                          "content-type",
                                                          "cookie",
                                                          "date",
                                                          "expect",
                                                          "forwarded",
                                                          "host",
                                                          "idempotency-key",
                                                          "keep-alive",
                                                          "te",
                                                          "trailer",
                                                          "transfer-encoding",
                                                          "upgrade",
                                                          "user-agent",
                                                          "via",
                                                          "x-forwarded-for",
                                                          "x-forwarded-host"};
// What a route may set although an event may not.
constexpr std::array<std::string_view, 2> names_of_routes{"authorization", "cookie"};

template <class Names>
bool contains(const Names& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::string line(std::string_view name, std::string_view value) {
  std::string line;
  line.reserve(name.size() + 2 + value.size());
  line.append(name).append(value.empty() ? ";" : ": ").append(value);
  return line;
}

bool is_plain_at(std::string_view value, std::size_t at) {
  const char c = value[at];
  const bool edge = at == 0 || at + 1 == value.size();  // where a receiver drops blanks
  return c > ' ' ? c < '\x7f' : c == ' ' && !edge;
}

// W3C baggage is percent-encoded already, and tracestate is opaque. Tracing libraries read both as
// they arrive, so their % must not be encoded again.
std::string encoded_header(std::string_view name, std::string_view value) {
  if (value.find('%') == std::string_view::npos) return encoded_value(value);
  const auto lower = lower_case(name);
  if (lower != "baggage" && lower != "tracestate") return encoded_value(value);
  return percent_encoded(value, [&](char, std::size_t at) { return is_plain_at(value, at); });
}

std::size_t bytes_of(const HeaderLines& lines) {
  std::size_t bytes = 0;
  for (const auto& one : lines)
    bytes += one.size() + 2;
  return bytes;
}

}  // namespace

bool is_reserved(std::string_view name) {
  const auto lower = lower_case(name);
  return contains(reserved_names, lower) ||
         std::any_of(reserved_prefixes.begin(), reserved_prefixes.end(),
                     [&](std::string_view prefix) { return lower.starts_with(prefix); });
}

bool is_of_cloudevents(std::string_view name) {
  return lower_case(name).starts_with("ce-");
}

std::string encoded_value(std::string_view value) {
  return percent_encoded(
      value, [&](char c, std::size_t at) { return c != '%' && is_plain_at(value, at); });
}

std::string encoded_name(std::string_view name) {
  auto encoded = percent_encoded(name, [](char c, std::size_t) {
    return c != '%' && is_http_token({&c, 1});
  });
  if (is_reserved(encoded)) encoded.insert(0, reserved_prefix);
  return encoded;
}

Result<HeaderLines> header_lines(const Event& event, const publisher::Envelope& envelope,
                                 const HeaderSettings& settings) {
  constexpr std::size_t usual_lines = 12;
  HeaderLines lines;
  lines.reserve(settings.fixed.size() + usual_lines);
  lines.assign(settings.fixed.begin(), settings.fixed.end());
  // No `Expect`: it costs a round trip, and many servers ignore it.
  lines.emplace_back("Expect:");
  lines.push_back(envelope.content_type.empty()
                      ? "Content-Type:"
                      : line("Content-Type", encoded_value(envelope.content_type)));
  lines.push_back(line(type_header, encoded_value(event.type)));
  if (settings.idempotency_key) {
    lines.push_back(line("Idempotency-Key", event.id.value().to_string()));
  }
  const bool cloudevents = !envelope.attributes.empty();
  for (const auto& [name, value] : envelope.attributes)
    lines.push_back(line(name, value));
  const auto add = [&](std::string_view name, std::string_view value) {
    if (publisher::is_transport_header(name))
      return lines.push_back(line(name, encoded_value(value)));
    auto sent_name = encoded_name(name);
    if (cloudevents && is_of_cloudevents(name)) sent_name.insert(0, reserved_prefix);
    lines.push_back(line(sent_name, encoded_header(name, value)));
  };
  for_each_header(event, envelope, settings.format.kind, publisher::http_binding, add);
  if (auto fits = publisher::check_bytes("The request's header", bytes_of(lines),
                                         most_request_header_bytes);
      !fits) {
    return std::move(fits).error();
  }
  return lines;
}

HeaderLines signature_lines(const Event& event, const WebhookKeys& keys, std::chrono::seconds at) {
  const auto id = event.id.value().to_string();
  HeaderLines lines{line("webhook-id", id), line("webhook-timestamp", std::to_string(at.count()))};
  if (!keys.empty()) lines.push_back(line("webhook-signature", keys.sign(id, at, event.payload)));
  return lines;
}

Result<std::string> fixed_line(std::string_view text) {
  const auto refuse = [](std::string message) {
    return Error{ErrorCode::config_invalid, Disposition::stop, std::move(message), "http", ""};
  };
  const auto colon = text.find(':');
  const auto name = text.substr(0, colon);
  if (colon == std::string_view::npos || !is_http_token(name)) {
    return refuse("headers has an entry that is not \"Name: value\"; correct it.");
  }
  auto value = text.substr(colon + 1);
  value.remove_prefix(std::min(value.find_first_not_of(' '), value.size()));
  if (!is_http_field_value(value)) {
    return refuse(
        fmt::format("headers has a value of {} that HTTP does not allow; correct it.", name));
  }
  if (is_reserved(name) && !contains(names_of_routes, lower_case(name))) {
    return refuse(fmt::format("headers has {}, which is set for every request; remove it.", name));
  }
  return line(name, value);
}

}  // namespace postrider::http
