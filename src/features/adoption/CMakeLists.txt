# Relays an outbox table that the application already has. What the library shares with the
# program, the planning of an adoption, is in src/store/adoption.
postrider_feature(adoption
  SOURCES
    adopt.hpp adopt.cpp
    adopted_rows.hpp adopted_rows.cpp
    adoption_view.hpp adoption_view.cpp
    backlogs.cpp
    commands.hpp
    event_ids.hpp event_ids.cpp
    framework_check.hpp framework_check.cpp
    history_check.hpp history_check.cpp
    identity_check.hpp identity_check.cpp
    mover_connections.hpp mover_connections.cpp
    preview.hpp preview.cpp
    reading_session.hpp
    row_event.hpp row_event.cpp
    row_mover.hpp row_mover.cpp
    unsent_rows.hpp unsent_rows.cpp
    watch.hpp watch.cpp)
