#pragma once
/// \file
/// Which process reads a database's events, so that advice names one that helps. A relay without
/// routes reads nothing.

#include <cstdint>
#include <string_view>

#include "values/stored_routes.hpp"

namespace postrider::cli {

enum class Readers : std::uint8_t {
  relay,    ///< There are routes.
  workers,  ///< There are only subscribers.
  unknown,  ///< No route is configured, and no process has stored one.
};

[[nodiscard]] Readers readers_of(bool has_configured_routes, const StoredRoutes& stored);
/// These two return sentences for the time in which none of them runs.
[[nodiscard]] std::string_view missing_reader_text(Readers readers);
[[nodiscard]] std::string_view missing_reader_advice(Readers readers);

}  // namespace postrider::cli
