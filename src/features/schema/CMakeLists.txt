# `migrate`, `source` and `insert-mode`.
postrider_feature(schema
  USES access adoption
  SOURCES
    commands.hpp commands.cpp
    giving_way.hpp
    insert_mode.cpp
    migrate.cpp
    order_trigger.hpp order_trigger.cpp
    source.cpp
  SQL sql/order_trigger.sql)
