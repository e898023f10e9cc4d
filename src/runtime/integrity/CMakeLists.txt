# Notices work that has vanished from one table, and keeps the evidence.
postrider_subject(integrity
  USES routes session
  SOURCES
    event_scan.hpp event_scan.cpp
    evidence.hpp evidence.cpp
    guarded_purger.cpp
    loss_watch.cpp
    losses.hpp losses.cpp
    parts.hpp
    witnessed_store.cpp
    witnesses.hpp witnesses.cpp)
