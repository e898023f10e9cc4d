#include <iostream>

#include <postrider/app/pqxx.hpp>

#include "clients/cpp/libraries/orders.hpp"

namespace {

/// An app sends its statements through libpq, into the transaction that libpqxx has begun.
bool shares_with_libpq(const std::string& url) {
  postrider::PqxxAppConnection connection(url, {});
  bool is_shared = false;
  connection.transact([&](void* handle, const postrider::Transaction&) {
    static_cast<pqxx::work*>(handle)->exec("DO $$ BEGIN RAISE NOTICE 'ignored'; END $$");
    is_shared =
        postrider::make_preparing_driver(connection.libpq_connection())->check_transaction().ok();
    return true;
  });
  return is_shared;
}

}  // namespace

int main(int /*argc*/, char** argv) {
  const auto url = std::string("postgresql://postgres@127.0.0.1:") + argv[5] + "/" + argv[4];
  if (!shares_with_libpq(url)) return 1;
  pqxx::connection db(url);
  for (const int id : {1, 2}) {
    pqxx::work tx(db);
    place({tx, options_in(argv)}, id);
    const postrider::OutboxWriter released(options_in(argv));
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
