postrider_subject(connection
  SOURCES
    sqlite_borrowed.hpp sqlite_borrowed.cpp
    sqlite_commit_watch.hpp sqlite_commit_watch.cpp
    sqlite_connection.hpp sqlite_connection.cpp
    sqlite_errors.hpp sqlite_errors.cpp
    sqlite_transaction.cpp
    sqlite_veto.cpp)
