# JSON Lines: a file, standard output, a FIFO.
postrider_library(publisher_file
  SOURCES
    file_errors.hpp file_errors.cpp
    file_publisher.hpp file_publisher.cpp
    line_sink.hpp path_sink.cpp stream_sink.cpp
  DEPENDS base values
  PRIVATE_DEPENDS publisher_common postrider_dep_fmt)
