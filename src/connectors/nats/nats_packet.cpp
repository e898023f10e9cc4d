#include "connectors/nats/nats_packet.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <new>
#include <span>
#include <sstream>
#include <utility>

#include "base/repeated_headers.hpp"
#include "base/utf8.hpp"

namespace postrider::nats {
namespace {

constexpr auto npos = std::string_view::npos;
constexpr const char* empty_headers = "postrider-empty-headers";
// With the reply subject and the sizes, well within the server's line of 4096 bytes.
constexpr std::size_t most_subject_bytes = 2048;
constexpr std::size_t most_name_bytes = 255;

Error unsendable(std::string message) {
  return {ErrorCode::invalid_argument, Disposition::reject, std::move(message), "nats", ""};
}

bool is_word(std::string_view text, std::string_view forbidden) {
  return !text.empty() && !first_control(text) &&
         std::ranges::none_of(forbidden, [&](char c) { return text.find(c) != npos; });
}

// Server 2.9 looks for these anywhere in the block of headers, in values too.
bool holds_directive(std::string_view text) {
  constexpr std::array directives{"Nats-Msg-Id", "Nats-Expected-", "Nats-Rollup"};
  return text.find("Nats-") != npos &&
         std::ranges::any_of(directives, [&](const char* name) { return text.find(name) != npos; });
}

// With valid arguments these calls fail for one reason only.
void allocated(natsStatus status) {
  if (status != NATS_OK) throw std::bad_alloc();
}

natsMsg* create(const std::string& subject, const std::string& reply, std::string_view body) {
  natsMsg* message = nullptr;
  allocated(natsMsg_Create(&message, subject.c_str(), reply.empty() ? nullptr : reply.c_str(),
                           body.data(), static_cast<int>(body.size())));
  return message;
}

void restore_empty(Headers& headers) {
  const auto list = headers.extract(empty_headers);
  if (!list) return;
  std::istringstream names(list.mapped());
  for (std::string name; names >> name;)
    headers.emplace(name, "");
}

}  // namespace

Result<void> check_subject(std::string_view subject) {
  const bool empty_token =
      subject.starts_with('.') || subject.ends_with('.') || subject.find("..") != npos;
  // $JS.API.STREAM.DELETE.x is a subject, too.
  if (is_word(subject, " *>") && !empty_token && !subject.starts_with('$') &&
      subject.size() <= most_subject_bytes) {
    return {};
  }
  return unsendable(
      "The subject has a space, control character, wildcard, empty token, leading $ or over 2048 "
      "bytes; change the event or the template.");
}

bool is_name(std::string_view name) {
  return is_word(name, " .*>/\\") && name.size() <= most_name_bytes;
}

Result<void> check_header(std::string_view name, std::string_view value) {
  if (!is_word(name, " :") || first_control(value)) {
    return unsendable(
        "A header has a control character, or a space or colon in its name; NATS cannot carry "
        "that. Encode it.");
  }
  if (name.starts_with("Nats-") || name == empty_headers || holds_directive(name) ||
      holds_directive(value)) {
    return unsendable("A header uses a reserved name such as Nats-Msg-Id; rename it.");
  }
  return {};
}

Packet::Packet(const std::string& subject, const std::string& reply, std::string_view body)
    : Packet(create(subject, reply, body)) {}

void Packet::add_header(std::string_view name, std::string_view value) {
  std::string key(name);
  if (value.find_first_not_of(' ') != npos) {
    return allocated(natsMsgHeader_Set(native(), key.c_str(), std::string(value).c_str()));
  }
  const char* others = nullptr;
  if (natsMsgHeader_Get(native(), empty_headers, &others) == NATS_OK) key = others + (' ' + key);
  allocated(natsMsgHeader_Set(native(), empty_headers, key.c_str()));
}

std::string_view Packet::subject() const {
  return natsMsg_GetSubject(native());
}

std::string_view Packet::reply() const {
  const char* const subject = natsMsg_GetReply(native());
  return subject == nullptr ? "" : subject;
}

std::string_view Packet::body() const {
  return {natsMsg_GetData(native()), static_cast<std::size_t>(natsMsg_GetDataLength(native()))};
}

Headers Packet::headers() const {
  const char** names = nullptr;
  int count = 0;
  if (natsMsgHeader_Keys(native(), &names, &count) != NATS_OK) return {};
  const std::unique_ptr<void, void (*)(void*)> owner(names, std::free);
  HeaderList list;
  for (const char* name : std::span(names, static_cast<std::size_t>(count))) {
    const char** values = nullptr;
    int repeats = 0;
    if (natsMsgHeader_Values(native(), name, &values, &repeats) != NATS_OK) continue;
    const std::unique_ptr<void, void (*)(void*)> values_owner(values, std::free);
    for (const char* value : std::span(values, static_cast<std::size_t>(repeats)))
      list.emplace_back(name, value);
  }
  auto all = number_repeated<Headers>(std::move(list), PlainValue::first);
  restore_empty(all);
  return all;
}

}  // namespace postrider::nats
