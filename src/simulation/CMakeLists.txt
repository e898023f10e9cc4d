# Part of the program (`postrider simulate`), so that it runs the object code that is shipped.
postrider_library(simulation
  SOURCES
    checker.hpp checker.cpp
    choices.hpp choices.cpp
    history.hpp
    mutants.hpp mutants.cpp
    relay_world.hpp relay_world.cpp relay_world_relays.cpp
    setup.hpp setup.cpp
    simulator.hpp simulator.cpp
  PRIVATE_DEPENDS base values core store_memory postrider_dep_fmt)
