# The two protocols as Promela models, of which Spin visits every state.
postrider_test_folder()

# model_test(<model> <variant> <what Spin has to say>)
function(model_test model variant verdict)
  add_test(NAME model.${model}.${variant}
           COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/check.sh" "${CMAKE_CURRENT_SOURCE_DIR}/${model}.pml"
                   ${variant})
  set_tests_properties(model.${model}.${variant} PROPERTIES
                       TIMEOUT 300 PASS_REGULAR_EXPRESSION "${verdict}")
  postrider_part(simulation model.${model}.${variant})
endfunction()

foreach(model IN ITEMS lease dispatch)
  model_test(${model} AS_BUILT "errors: 0")
  set_tests_properties(model.${model}.AS_BUILT PROPERTIES
                       FAIL_REGULAR_EXPRESSION "Search not completed")
endforeach()

model_test(lease NO_FENCE "assertion violated G7_final")
model_test(lease FENCE_UNLOCKED "assertion violated G7_final")
model_test(lease SKIP_DEAD_LETTER "assertion violated G4_order")
model_test(lease UNKNOWN_COMPLETES "assertion violated G2_no_loss")
model_test(dispatch STATUS_ONLY "assertion violated G13_current_dispatch")
model_test(dispatch DISPATCH_ONLY "assertion violated G12_one_end")
model_test(dispatch TAKE_UNLOCKED "assertion violated G12_one_end")
