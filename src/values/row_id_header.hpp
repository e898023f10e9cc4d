#pragma once
/// \file
/// How the id of an adopted row reaches Debezium's format.

#include <string_view>

namespace postrider {

/// `--map header.id` also writes its value under this name, which Debezium's format sends as `id`.
/// The header `id` alone is not enough: other writers use it for an order's id, for example, and
/// consumers would then skip different events as duplicates.
inline constexpr std::string_view row_id_header = "postrider-row-id";

}  // namespace postrider
