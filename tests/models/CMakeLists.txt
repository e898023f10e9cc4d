# The two protocols as Promela models, of which Spin visits every state.

# model_test(<model> <variant> <label> <what Spin has to say>)
function(model_test model variant label verdict)
  add_test(NAME model.${model}.${variant}
           COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/check.sh" "${CMAKE_CURRENT_SOURCE_DIR}/${model}.pml"
                   ${variant})
  set_tests_properties(model.${model}.${variant} PROPERTIES
                       LABELS ${label} TIMEOUT 300 PASS_REGULAR_EXPRESSION "${verdict}")
endfunction()

foreach(model IN ITEMS lease dispatch)
  model_test(${model} AS_BUILT simulation "errors: 0")
  set_tests_properties(model.${model}.AS_BUILT PROPERTIES
                       FAIL_REGULAR_EXPRESSION "Search not completed")
endforeach()

model_test(lease NO_FENCE mutants "assertion violated G7_final")
model_test(lease FENCE_UNLOCKED mutants "assertion violated G7_final")
model_test(lease SKIP_DEAD_LETTER mutants "assertion violated G4_order")
model_test(lease UNKNOWN_COMPLETES mutants "assertion violated G2_no_loss")
model_test(dispatch STATUS_ONLY mutants "assertion violated G13_current_dispatch")
model_test(dispatch DISPATCH_ONLY mutants "assertion violated G12_one_end")
model_test(dispatch TAKE_UNLOCKED mutants "assertion violated G12_one_end")
