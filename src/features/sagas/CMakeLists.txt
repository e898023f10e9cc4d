# `saga` and `flow`.
postrider_feature(sagas
  SOURCES
    commands.hpp commands.cpp
    saga.hpp saga.cpp
    saga_flow.cpp
    saga_view.hpp saga_view.cpp)
