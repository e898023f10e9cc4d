#pragma once
/// \file
/// The headers that travel with a message on every broker that has headers.

#include <string_view>

namespace postrider::publisher {

inline constexpr std::string_view seq_header = "postrider-seq";
inline constexpr std::string_view aggregate_type_header = "postrider-aggregate-type";
inline constexpr std::string_view aggregate_id_header = "postrider-aggregate-id";
inline constexpr std::string_view aggregate_version_header = "postrider-aggregate-version";

[[nodiscard]] constexpr bool is_transport_header(std::string_view name) noexcept {
  return name == seq_header || name == aggregate_type_header || name == aggregate_id_header ||
         name == aggregate_version_header;
}

}  // namespace postrider::publisher
