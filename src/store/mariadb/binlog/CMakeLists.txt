postrider_subject(binlog
  USES connection
  SOURCES
    binlog_doctor.cpp
    binlog_filter.hpp binlog_filter.cpp
    binlog_stream.hpp binlog_stream.cpp
    binlog_waker.cpp
    binlog.sql)
