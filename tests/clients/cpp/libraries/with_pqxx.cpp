#include <iostream>

#include <postrider/app/pqxx.hpp>

#include "clients/cpp/libraries/orders.hpp"

int main(int /*argc*/, char** argv) {
  pqxx::connection db(std::string("postgresql://postgres@127.0.0.1:") + argv[5] + "/" + argv[4]);
  for (const int id : {1, 2}) {
    pqxx::work tx(db);
    place({tx, options_in(argv)}, id);
    const postrider::PqxxOutbox released(options_in(argv));
    if (id == 1) {
      static_cast<void>(*released.add(tx, *postrider::make_event(Order{id})));
      continue;
    }
    tx.commit();
    try {
      postrider::add(tx, Order{3});
    } catch (const postrider::Exception& late) {
      std::cout << to_string(late.code());
    }
  }
}
