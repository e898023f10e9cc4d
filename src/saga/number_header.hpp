#pragma once
#include <charconv>
#include <cstdint>
#include <string>

#include <postrider/saga/protocol.hpp>

#include "values/name_check.hpp"

namespace postrider {

/// Errors: `invalid_argument` unless the header is a whole number of 0 or more.
inline Result<std::int64_t> number_header(const Event& event, const std::string& name) {
  const auto text = saga_header_of(event.headers, name);
  const char* const end = text.data() + text.size();
  std::int64_t number = 0;
  const auto read = std::from_chars(text.data(), end, number);
  if (read.ec == std::errc() && read.ptr == end && number >= 0) return number;
  return invalid_value("header " + name + " is not a number. Pass headers on unchanged.");
}

}  // namespace postrider
