# A receiver whose handlers have their own connections, and its reports.
postrider_subject(receiver
  USES session
  SOURCES
    detached_inbox.hpp detached_inbox.cpp
    kept_results.hpp kept_results.cpp
    receiver_reports.hpp receiver_reports.cpp
    receiver_watch.hpp receiver_watch.cpp)
