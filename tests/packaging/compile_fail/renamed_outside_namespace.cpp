// expect: Move it into the namespace of shop::Order
#include <postrider/typed_event.hpp>

namespace shop {
struct Order {
  int lines;
};
POSTRIDER_STRUCT(Order, lines)
#ifndef POSTRIDER_EXPECT_FAILURE
POSTRIDER_RENAMED(Order, {"lines", "items"})
#endif
}  // namespace shop

#ifdef POSTRIDER_EXPECT_FAILURE
POSTRIDER_RENAMED(shop::Order, {"lines", "items"})
#endif
