postrider_subject(sagas
  SOURCES
    code_saga.hpp code_saga.cpp
    saga_decisions.hpp saga_decisions.cpp
    saga_machine.hpp saga_machine.cpp
    saga_machine_inputs.cpp
    saga_machine_operators.cpp
    saga_process.hpp saga_process.cpp)
