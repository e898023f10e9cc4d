postrider_subject(connection
  SOURCES
    handler_pipeline.hpp handler_pipeline.cpp
    libpq_driver.hpp libpq_driver.cpp
    postgres_connection.hpp postgres_connection.cpp
    postgres_conninfo.hpp postgres_conninfo.cpp
    postgres_dead_entries.hpp
    postgres_error_field.hpp
    postgres_errors.hpp postgres_errors.cpp
    postgres_event_columns.hpp postgres_event_columns.cpp
    postgres_link.hpp
    postgres_rechecks.hpp
    postgres_rows.hpp postgres_rows.cpp
    postgres_session.hpp postgres_session.cpp
    postgres_session_setup.hpp postgres_session_setup.cpp
    postgres_socket.hpp postgres_socket.cpp
    postgres_transaction.cpp
    postgres_values.hpp postgres_values.cpp
    session.sql
    transactions.sql)
