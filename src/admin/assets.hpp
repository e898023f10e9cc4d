#pragma once
/// \file
/// The files of the dashboard (web/), compiled into the program.

#include <span>
#include <string_view>

namespace postrider::admin {

struct Asset {
  std::string_view path;  ///< "/app.js"
  std::string_view content_type;
  std::string_view content;
};

[[nodiscard]] std::span<const Asset> assets();

}  // namespace postrider::admin
