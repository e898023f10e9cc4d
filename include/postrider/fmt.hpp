#pragma once
/// \file
/// Lets fmt print ids: `fmt::format("{}", event.id)`. Streams need no such header.

#include <string>

#include <fmt/format.h>

#include <postrider/ids.hpp>

template <>
struct fmt::formatter<postrider::Uuid> : fmt::formatter<std::string> {
  template <class Context>
  auto format(const postrider::Uuid& id, Context& context) const {
    return fmt::formatter<std::string>::format(id.to_string(), context);
  }
};

template <class T, class Tag>
struct fmt::formatter<postrider::Named<T, Tag>> : fmt::formatter<T> {
  template <class Context>
  auto format(const postrider::Named<T, Tag>& named, Context& context) const {
    return fmt::formatter<T>::format(named.value(), context);
  }
};
