// The linter also reads this file where Qt is not installed.
#if __has_include(<QSqlDatabase>)

#include <QCoreApplication>
#include <QSqlDatabase>
#include <QSqlDriver>
#include <QVariant>
#include <iostream>

#include <postrider/handles.hpp>

#include "clients/cpp/libraries/orders.hpp"

template <class Connection>
void place_orders(const char* driver, const char* user, char** argv) {
  auto db = QSqlDatabase::addDatabase(driver);
  db.setHostName("127.0.0.1");
  db.setDatabaseName(argv[4]);
  db.setPort(std::stoi(argv[5]));
  db.open(user, "");
  for (const int id : {1, 2}) {
    db.transaction();
    place({postrider::qt_handle<Connection>(db), options_in(argv)}, id);
    id == 1 ? db.rollback() : db.commit();
  }
  try {
    postrider::add(postrider::qt_handle<Connection>(db), Order{3});
  } catch (const postrider::Exception& late) {
    std::cout << to_string(late.code());
  }
}

int main(int argc, char** argv) {
  const QCoreApplication application(argc, argv);
  const std::string dialect = argv[1];
  if (dialect == "postgres") place_orders<pg_conn>("QPSQL", "postgres", argv);
  if (dialect == "mysql") place_orders<st_mysql>("QMYSQL", "tester", argv);
  if (dialect == "sqlite") place_orders<sqlite3>("QSQLITE", "", argv);
}

#endif
