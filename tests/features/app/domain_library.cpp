#include "features/app/domain_library.hpp"

#include <postrider/client.hpp>

namespace postrider::testing {

void place_order_in_library(sqlite3* tx) {
  add(tx, {.type = "order.placed", .payload = "{}"});
  enqueue(tx, JobType<>("ship"));
}

}  // namespace postrider::testing
