# Relays an outbox table that the application already has. What the library shares with the
# program, the planning of an adoption, is in src/store/adoption.
postrider_feature(adoption
  SOURCES
    adopt.hpp adopt.cpp
    adoption_view.hpp adoption_view.cpp
    backlogs.cpp
    commands.hpp
    framework_check.hpp framework_check.cpp
    history_check.hpp history_check.cpp
    identity_check.hpp identity_check.cpp
    preview.hpp preview.cpp
    watch.hpp watch.cpp)
