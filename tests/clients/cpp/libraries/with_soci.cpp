// The linter also reads this file where SOCI is not installed.
#if __has_include(<soci/soci.h>) && __has_include(<mysql.h>)

#include <iostream>

#include <soci/mysql/soci-mysql.h>
#include <soci/postgresql/soci-postgresql.h>
#include <soci/soci.h>
#include <soci/sqlite3/soci-sqlite3.h>

#include <postrider/handles.hpp>

#include "clients/cpp/libraries/orders.hpp"

template <class Backend>
void place_orders(const soci::backend_factory& factory, const std::string& address, char** argv) {
  soci::session sql(factory, address);
  for (const int id : {1, 2}) {
    soci::transaction open(sql);
    place({postrider::soci_handle<Backend>(sql), options_in(argv)}, id);
    if (id == 2) open.commit();
  }
  try {
    postrider::add(postrider::soci_handle<Backend>(sql), Order{3});
  } catch (const postrider::Exception& late) {
    std::cout << to_string(late.code());
  }
}

int main(int /*argc*/, char** argv) {
  const std::string dialect = argv[1];
  const auto server = std::string("host=127.0.0.1 dbname=") + argv[4] + " port=" + argv[5];
  if (dialect == "postgres")
    place_orders<soci::postgresql_session_backend>(soci::postgresql, server + " user=postgres",
                                                   argv);
  if (dialect == "mysql")
    place_orders<soci::mysql_session_backend>(soci::mysql, server + " user=tester", argv);
  if (dialect == "sqlite")
    place_orders<soci::sqlite3_session_backend>(soci::sqlite3, argv[4], argv);
}

#endif
