#pragma once
/// \file
/// The language of `--map`, which says where a row has each field of its event.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/result.hpp>

namespace postrider::adoption {

/// Sources by field, such as `type` to `event_type`. A setting has its value instead.
using ColumnMapping = std::map<std::string, std::string, std::less<>>;

/// The field whose value Debezium's format sends in place of the event's id.
inline constexpr std::string_view row_id_field = "header.id";

/// Reads "field=source,field=source". Errors: `invalid_argument`, which lists the fields.
[[nodiscard]] Result<ColumnMapping> parse_mapping(std::string_view text);
[[nodiscard]] std::string mapping_text(const ColumnMapping& mapping);

/// Tells whether the field holds a value and names no column, as `sent_value` does.
[[nodiscard]] bool is_setting(std::string_view field);

/// Returns NAME for the field `header.NAME`, and an empty string for any other.
[[nodiscard]] std::string_view header_name_in(std::string_view field);

/// Tells whether a field other than a header is simply this column.
[[nodiscard]] bool maps_column(const ColumnMapping& mapping, std::string_view column);

struct ValueSource {
  enum class Kind : std::uint8_t {
    column,        ///< COLUMN
    constant,      ///< const:TEXT
    json_field,    ///< json:COLUMN.NAME, and header:NAME
    first_entry,   ///< first:COLUMN, up to the first semicolon
    large_object,  ///< lob:COLUMN, which holds the number of a large object
  };
  Kind kind = Kind::column;
  std::string column;
  std::string text;  ///< the constant, or the name of the JSON field
};

/// Reads the sources of `field`, which `|` separates. The first one with a value counts.
[[nodiscard]] Result<std::vector<ValueSource>> parse_sources(const ColumnMapping& mapping,
                                                             std::string_view field);

/// The seconds that a zone such as "+09:00" or "UTC" is ahead of UTC. Nothing for any other text.
[[nodiscard]] std::optional<int> utc_offset_of(std::string_view zone);

/// Splits at `separator`, trims spaces, and drops empty parts.
[[nodiscard]] std::vector<std::string> split_words(std::string_view text, char separator);
/// In lower case and without underscores, so that `eventType` matches `event_type`.
[[nodiscard]] std::string simplified_name(std::string_view name);

/// An error about the table or the request. `is_refusal` tells it from one of the database.
[[nodiscard]] Error adoption_refused(std::string message,
                                     ErrorCode code = ErrorCode::invalid_argument);
[[nodiscard]] bool is_refusal(const Error& error);

}  // namespace postrider::adoption
