#include "store/sql/inbox/inbox_parts.hpp"

#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "store/sql/inbox/inbox_lines.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::inbox {
namespace {

// As a literal it has twice as many bytes, which fits into a max_allowed_packet of 1 MiB.
constexpr std::size_t part_bytes = 256U << 10U;

}  // namespace

bool needs_parts(const Session& session, const Error& error) {
  const bool has_parts =
      session.dialect() == Dialect::mariadb || session.dialect() == Dialect::mysql;
  return has_parts && error.code == ErrorCode::limit_exceeded && error.native_code == "1153";
}

Result<void> write_parts(Session& session, const InboxMessage& identity, std::string_view source,
                         const MessageBytes<std::string_view>& bytes) {
  auto owner = session.named("inbox_parts_owner");
  const auto id = first_integer(bind_message(owner, identity).bind(":source", source));
  if (!id) return id.error();
  if (!*id) return {};
  std::int64_t number = 0;
  for (const auto& [field, whole] :
       {std::pair{"key", bytes.key}, {"envelope", bytes.envelope}, {"body", bytes.body}}) {
    for (std::size_t at = 0; at < whole.size(); at += part_bytes) {
      auto row = session.named("inbox_parts_insert");
      row.bind(":id", **id).bind(":number", number++).bind(":field", std::string_view(field));
      if (auto written = row.bind_bytes(":bytes", whole.substr(at, part_bytes)).run(); !written)
        return written;
    }
  }
  return {};
}

Result<MessageBytes<std::string>> read_parts(Session& session, std::int64_t id) {
  MessageBytes<std::string> bytes;
  auto rows = session.named("inbox_parts_get");
  rows.bind(":id", id);
  while (rows.next()) {
    const auto field = rows.text(0);
    (field == "key"        ? bytes.key
     : field == "envelope" ? bytes.envelope
                           : bytes.body) += rows.text(1);
  }
  if (auto read = rows.result(); !read) return read.error();
  if (!bytes.envelope.empty()) return bytes;
  return session.error(ErrorCode::not_found, Disposition::reject,
                       fmt::format("stored message {} has no rows in inbox_parts. Restore them, or "
                                   "delete its row from inbox_messages.",
                                   id));
}

}  // namespace postrider::store::inbox
