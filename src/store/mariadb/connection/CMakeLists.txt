postrider_subject(connection
  SOURCES
    mariadb_borrowed.hpp mariadb_borrowed.cpp
    mariadb_connection.hpp mariadb_connection.cpp
    mariadb_errors.hpp mariadb_errors.cpp
    mariadb_link.hpp mariadb_link.cpp
    mariadb_plugins.hpp mariadb_plugins.cpp
    mariadb_query.hpp mariadb_query.cpp
    mariadb_rows.hpp
    mariadb_transaction.cpp
    mariadb_url.hpp mariadb_url.cpp)
