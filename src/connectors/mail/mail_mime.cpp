#include "connectors/mail/mail_mime.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/base64.hpp"
#include "base/digest.hpp"
#include "base/http_fields.hpp"
#include "base/percent_encoding.hpp"
#include "base/utf8.hpp"

namespace postrider::mail {
namespace {

constexpr std::size_t line_bytes = 76;
constexpr std::size_t word_bytes = 39;  // 52 in base64, so that the first line fits too

/// Whether a header can hold `text` as it is. "=?" would begin an encoded word.
bool needs_no_encoding(std::string_view text) {
  constexpr std::size_t max_bytes = 255;  // A line may have 998, and an address may follow.
  return text.size() <= max_bytes && text.find("=?") == std::string_view::npos &&
         std::ranges::all_of(text, [](char c) { return c >= ' ' && c < '\x7f'; });
}

/// Control characters, and with them line breaks, become spaces.
std::string one_line(std::string_view text) {
  return clean_text(text, text.size());
}

/// Cuts after a space where it can, because some readers show a space between two encoded words.
std::string encoded_words(std::string_view text) {
  std::string words;
  while (!text.empty()) {
    auto word = utf8_prefix(text, word_bytes);
    const auto space = word.rfind(' ');
    if (word.size() < text.size() && space != std::string_view::npos)
      word = word.substr(0, space + 1);
    text.remove_prefix(word.size());
    words += fmt::format("=?UTF-8?B?{}?={}", encode_base64(word), text.empty() ? "" : "\r\n ");
  }
  return words;
}

bool can_be_quoted(std::string_view text) {
  return needs_no_encoding(text) && text.find_first_of("\"\\") == std::string_view::npos;
}

/// Leaves the plain words of a long name as they are. Every reader shows exactly one space between
/// such a word and an encoded one.
std::string encoded_name(std::string_view name) {
  const bool has_stray_space =
      name.starts_with(' ') || name.ends_with(' ') || name.find("  ") != std::string_view::npos;
  if (name.size() <= word_bytes || has_stray_space) return encoded_words(name);
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '&' || c == '\'';
  };
  std::vector<std::string> lines;
  std::size_t written = 0;
  for (std::size_t at = 0; at < name.size();) {
    const auto word = name.substr(at, name.find(' ', at) - at);
    const auto next = at + word.size() + 1;
    if (word.size() <= word_bytes && std::ranges::all_of(word, is_plain)) {
      if (written < at) lines.push_back(encoded_words(name.substr(written, at - 1 - written)));
      lines.emplace_back(word);
      written = next;
    }
    at = next;
  }
  if (written < name.size()) lines.push_back(encoded_words(name.substr(written)));
  return fmt::format("{}", fmt::join(lines, "\r\n "));
}

std::string mailbox_text(const Mailbox& mailbox) {
  if (mailbox.name.empty()) return mailbox.address;
  const auto name = one_line(mailbox.name);
  if (can_be_quoted(name)) return fmt::format("\"{}\" <{}>", name, mailbox.address);
  return fmt::format("{}\r\n <{}>", encoded_name(name), mailbox.address);
}

std::string address_header(std::string_view name, const std::vector<Mailbox>& mailboxes) {
  std::string header;
  for (const auto& mailbox : mailboxes)
    header += (header.empty() ? fmt::format("{}: ", name) : ",\r\n ") + mailbox_text(mailbox);
  return header.empty() ? header : header + "\r\n";
}

/// A final address or id in angle brackets stays readable, as in List-Id or Sender.
std::string encoded_value(std::string_view value) {
  const auto at = value.rfind(" <");
  if (at == std::string_view::npos || !value.ends_with('>') ||
      !needs_no_encoding(value.substr(at))) {
    return encoded_words(value);
  }
  return fmt::format("{}\r\n{}", encoded_words(value.substr(0, at)), value.substr(at));
}

/// An ASCII value stays as it is, because it may have a structure, as a list of URLs does.
std::string extra_header(const std::string& name, std::string_view value) {
  if (!is_ascii(value)) return fmt::format("{}: {}\r\n", name, encoded_value(value));
  auto header = name + ": ";
  for (std::size_t i = 0, column = header.size(); i < value.size(); ++i, ++column) {
    if (column >= line_bytes && can_fold_at(value, i)) {
      header += "\r\n";
      column = 0;
    }
    header += value[i];
  }
  return header + "\r\n";
}

std::string extra_headers(const Mail& mail) {
  std::string headers;
  bool is_marked = false;
  for (const auto& [name, value] : mail.headers) {
    headers += extra_header(name, value);
    is_marked = is_marked || lower_case(name) == "auto-submitted";
  }
  return is_marked ? headers : headers + "Auto-Submitted: auto-generated\r\n";
}

// strftime would use the names of the application's locale.
std::string date_text(Timestamp date) {
  constexpr std::array days{"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  constexpr std::array months{"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                              "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  const std::time_t since_1970 =
      std::chrono::floor<std::chrono::seconds>(date.time_since_epoch()).count();
  std::tm utc{};
  ::gmtime_r(&since_1970, &utc);
  return fmt::format("{}, {:02} {} {} {:02}:{:02}:{:02} +0000",
                     days.at(static_cast<std::size_t>(utc.tm_wday)), utc.tm_mday,
                     months.at(static_cast<std::size_t>(utc.tm_mon)), utc.tm_year + 1900,
                     utc.tm_hour, utc.tm_min, utc.tm_sec);
}

/// Appends one line of text, without its line break, as quoted-printable.
void append_quoted_line(std::string_view line, std::string& output) {
  std::size_t column = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (column + 4 > line_bytes) {
      output += "=\r\n";
      column = 0;
    }
    const char c = line[i];
    // A leading dot is special in SMTP, and a trailing space is dropped on the way.
    const bool special =
        c == '=' || (c == '.' && column == 0) || (c == ' ' && i + 1 == line.size());
    if (c >= ' ' && c < '\x7f' && !special) {
      output += c;
      ++column;
    } else {
      constexpr std::string_view digits = "0123456789ABCDEF";
      const std::size_t byte = static_cast<unsigned char>(c);
      output.append({'=', digits[byte / 16], digits[byte % 16]});
      column += 3;
    }
  }
}

// Each part is its headers, an empty line and its body, and ends with CRLF.

std::string text_part(std::string_view subtype, std::string_view text) {
  auto part = fmt::format(
      "Content-Type: text/{}; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n",
      subtype);
  while (!text.empty()) {
    auto line = text.substr(0, text.find('\n'));
    const bool has_break = line.size() < text.size();
    text.remove_prefix(line.size() + (has_break ? 1 : 0));
    if (has_break && line.ends_with('\r')) line.remove_suffix(1);
    append_quoted_line(line, part);
    part += has_break ? "\r\n" : "=\r\n";
  }
  return part;
}

std::string filename_parameter(std::string_view filename) {
  const auto name = one_line(filename);
  if (can_be_quoted(name)) return fmt::format("filename=\"{}\"", name);
  return "filename*=UTF-8''" + percent_encoded(name, [](char c, std::size_t) {
           return is_http_token({&c, 1}) && c != '*' && c != '\'' && c != '%';
         });
}

/// Returns `text` with CRLF after each line, or nothing if SMTP cannot carry it unencoded.
std::optional<std::string> seven_bit_lines(std::string_view text) {
  constexpr std::size_t max_line_bytes = 998;
  constexpr std::string_view forbidden("\r\0", 2);
  if (!is_ascii(text)) return std::nullopt;
  std::string lines;
  while (!text.empty()) {
    auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.size() > max_line_bytes || line.find_first_of(forbidden) != std::string_view::npos) {
      return std::nullopt;
    }
    lines.append(line).append("\r\n");
  }
  return lines;
}

std::string attachment_part(const Attachment& attachment) {
  const auto headers = [&](std::string_view type, std::string_view encoding) {
    return fmt::format(
        "Content-Type: {}\r\nContent-Transfer-Encoding: {}\r\n"
        "Content-Disposition: attachment;\r\n {}\r\n\r\n",
        type, encoding, filename_parameter(attachment.filename));
  };
  // RFC 2046 forbids base64 for a message. One that needs it is attached as a file.
  const bool is_message = lower_case(attachment.content_type).starts_with("message/");
  if (is_message) {
    const auto lines = seven_bit_lines(decode_base64(attachment.base64).value_or(""));
    if (lines) return headers(attachment.content_type, "7bit") + *lines;
  }
  auto part = headers(is_message ? "application/octet-stream" : attachment.content_type, "base64");
  for (std::size_t at = 0; at < attachment.base64.size(); at += line_bytes)
    part.append(attachment.base64, at, line_bytes).append("\r\n");
  return part;
}

/// Neither quoted-printable nor base64 can hold "=_". An attached message can, but it cannot hold
/// its own hash.
std::string boundary_for(std::string_view subtype, const std::vector<std::string>& parts) {
  auto boundary = fmt::format("=_postrider_{}", subtype);
  const auto holds_it = [&](const std::string& part) {
    return part.find(boundary) != std::string::npos;
  };
  if (std::ranges::none_of(parts, holds_it)) return boundary;
  for (const auto& part : parts)
    boundary = fmt::format("=_{:02x}", fmt::join(sha256({boundary, part}), ""));
  return boundary;
}

std::string multipart(std::string_view subtype, std::vector<std::string> parts) {
  if (parts.size() == 1) return std::move(parts.front());
  const auto boundary = boundary_for(subtype, parts);
  auto whole = fmt::format("Content-Type: multipart/{}; boundary=\"{}\"\r\n", subtype, boundary);
  for (auto& part : parts)
    whole.append("\r\n--").append(boundary).append("\r\n").append(std::exchange(part, {}));
  whole += fmt::format("\r\n--{}--\r\n", boundary);
  return whole;
}

std::string body_of(const Mail& mail) {
  std::vector<std::string> alternatives;
  if (!mail.text.empty() || mail.html.empty())
    alternatives.push_back(text_part("plain", mail.text));
  if (!mail.html.empty()) alternatives.push_back(text_part("html", mail.html));
  std::vector<std::string> parts;
  parts.push_back(multipart("alternative", std::move(alternatives)));
  for (const auto& attachment : mail.attachments)
    parts.push_back(attachment_part(attachment));
  return multipart("mixed", std::move(parts));
}

}  // namespace

std::string mime_message(const Mail& mail, const Mailbox& from, const EventId& id, Timestamp date) {
  const auto subject = one_line(mail.subject);
  const auto headers = fmt::format(
      "Date: {}\r\nMessage-ID: <{}{}>\r\n{}{}{}{}Subject: {}\r\n{}MIME-Version: 1.0\r\n",
      date_text(date), id.value().to_string(), from.address.substr(from.address.find('@')),
      address_header("From", {mail.from.value_or(from)}), address_header("To", mail.to),
      address_header("Cc", mail.cc), address_header("Reply-To", mail.reply_to),
      needs_no_encoding(subject) ? subject : encoded_words(subject), extra_headers(mail));
  return headers + body_of(mail);
}

}  // namespace postrider::mail
