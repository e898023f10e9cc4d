# `verify`.
postrider_feature(verify
  SOURCES
    commands.hpp commands.cpp
    loss_repair.cpp
    table_scan.hpp table_scan.cpp
    verify.cpp
    verify_report.hpp verify_report.cpp
  SQL sql/verify.sql)
