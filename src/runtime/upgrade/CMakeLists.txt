# Shuts out the daemons that would damage a store.
postrider_subject(upgrade
  USES session
  SOURCES
    upgrade.hpp upgrade.cpp)
