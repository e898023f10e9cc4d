#include "features/app/domain_library.hpp"

#include <postrider/client.hpp>

namespace postrider::testing {

void place_order_in_library(sqlite3* tx) {
  NewEvent event;
  event.type = "order.placed";
  event.payload = "{}";
  add(tx, event);
  enqueue(tx, JobType<>("ship"));
}

}  // namespace postrider::testing
