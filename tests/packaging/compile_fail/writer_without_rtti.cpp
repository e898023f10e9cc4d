// A service that only writes. CMakeLists.txt compiles it without RTTI.
#include <postrider/client.hpp>
#include <postrider/saga.hpp>
#include <postrider/saga/client.hpp>

struct OrderPlaced {
  int id;
};
POSTRIDER_EVENT(OrderPlaced, "order.placed", id)

int place(const postrider::Transaction& tx, const postrider::Event& event) {
  postrider::add(tx, OrderPlaced{17});
  postrider::enqueue(tx, postrider::JobType<OrderPlaced>("mail"), OrderPlaced{17});
  postrider::start_saga(tx, postrider::SagaType<OrderPlaced>("fulfil"), "17", OrderPlaced{17});
  return postrider::decode_payload<OrderPlaced>(event.payload).value().id;
}
