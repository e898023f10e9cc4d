postrider_subject(receiver
  USES failure
  SOURCES
    arrival.hpp arrival.cpp
    inbox_verdict.hpp inbox_verdict.cpp
    read_ahead.hpp read_ahead.cpp
    receiver_core.hpp receiver_core.cpp)
