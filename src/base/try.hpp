#pragma once
/// \file
/// `POSTRIDER_TRY(call)` is the value of a call that returns a `Result`. If the call has failed,
/// the enclosing function returns its error instead:
///
///     const auto now = POSTRIDER_TRY(tables.now());
///
/// Use it only as a whole statement, initializer or assigned value, because g++ does not destroy a
/// half-built object when a statement expression returns. A lambda must state its return type.

#include <type_traits>
#include <utility>

#include <postrider/result.hpp>

namespace postrider {

template <class T>
T take_value(Result<T>& result) {
  if constexpr (!std::is_void_v<T>) return std::move(result).value();
}

}  // namespace postrider

// Each use has a variable of its own, because a lambda in the call may use the macro too.
#define POSTRIDER_TRY(...) POSTRIDER_TRY_NUMBERED(__COUNTER__, __VA_ARGS__)
#define POSTRIDER_TRY_NUMBERED(number, ...) POSTRIDER_TRY_AS(number, __VA_ARGS__)
#define POSTRIDER_TRY_AS(number, ...)                              \
  __extension__({                                                  \
    auto tried_##number = (__VA_ARGS__);                           \
    if (!tried_##number) return std::move(tried_##number).error(); \
    ::postrider::take_value(tried_##number);                       \
  })
