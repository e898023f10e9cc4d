#pragma once
/// \file
/// Runs the statements of a store's inbox_messages.sql. They have the same parameters and
/// columns in every database, so the code around them is written once.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <postrider/receiver_values.hpp>
#include <postrider/result.hpp>

namespace postrider::store::inbox {

struct Bytes {
  std::string_view bytes;
};

struct Parameter {
  const char* name;
  std::variant<std::int64_t, std::string_view, Bytes> value;
};

struct Statement {
  std::string_view name;
  std::vector<Parameter> parameters;  ///< in the order of PostgreSQL's $1, $2, …
  int columns = 0;
};

using Row = std::vector<std::string>;
/// Runs a statement in the open transaction.
using Run = std::function<Result<std::vector<Row>>(const Statement&)>;

inline constexpr int entry_columns = 12;
inline constexpr int message_columns = 16;

Result<void> execute(const Run& run, const Statement& statement);
/// The rows of a statement with `entry_columns`.
Result<std::vector<InboxEntry>> entries(const Run& run, const Statement& statement);
Result<std::optional<InboxEntry>> lock_entry(const Run& run, std::int64_t id);
/// The row of a statement with `message_columns` whose only parameter is the id.
Result<std::optional<StoredMessage>> read_message(const Run& run, std::string_view name,
                                                  std::int64_t id);
Result<void> advance_version(const Run& run, std::string_view consumer, std::string_view source,
                             const InboxPlace& place);

[[nodiscard]] std::int64_t integer_of(std::string_view text);
[[nodiscard]] Timestamp time_of(std::string_view text);

/// Names and values in turn, each as its length, a colon and its bytes. Not JSON, as the headers of
/// a stranger's message may hold any bytes.
[[nodiscard]] std::string pack_headers(const Headers& headers);

}  // namespace postrider::store::inbox
