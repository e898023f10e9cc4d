# `saga` and `flow`.
postrider_feature(sagas
  SOURCES
    backlog.cpp
    code_steps.hpp code_steps.cpp
    commands.hpp commands.cpp
    saga.hpp saga.cpp
    saga_deadlines.hpp saga_deadlines.cpp
    saga_errors.cpp
    saga_flow.cpp
    saga_repair.cpp
    saga_values.cpp
    saga_view.hpp saga_view.cpp
  SQL sql/saga_backlog.sql sql/saga_errors.sql sql/saga_participants.sql sql/saga_values.sql)
