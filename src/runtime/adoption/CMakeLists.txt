# Moves the rows of adopted tables into the outbox.
postrider_subject(adoption
  USES monitoring session
  SOURCES
    adopted_rows.hpp adopted_rows.cpp
    event_ids.hpp event_ids.cpp
    mover_connections.hpp mover_connections.cpp
    row_event.hpp row_event.cpp
    row_mover.hpp row_mover.cpp
    unsent_rows.hpp unsent_rows.cpp)
