# Time in tests is spent in the product and the servers, so optimising test code only costs time.
add_compile_options(-O0 $<$<CONFIG:RelWithDebInfo>:-g0>)

# The checks of structure and documents in `make lint` are programs of ours as well.
add_test(NAME lint_tree_self_test
         COMMAND /usr/bin/python3 "${PROJECT_SOURCE_DIR}/scripts/lint-tree" --self-test)
add_test(NAME lint_docs_self_test
         COMMAND /usr/bin/python3 "${PROJECT_SOURCE_DIR}/scripts/lint-docs" --self-test)
add_test(NAME lint_messages_self_test
         COMMAND /usr/bin/python3 "${PROJECT_SOURCE_DIR}/scripts/lint-messages" --self-test)
add_test(NAME fault_table_self_test
         COMMAND "${PROJECT_SOURCE_DIR}/scripts/fault-table" --self-test)
add_test(NAME find_unregistered_self_test
         COMMAND "${PROJECT_SOURCE_DIR}/scripts/find-unregistered" --self-test)
set_tests_properties(lint_tree_self_test lint_docs_self_test lint_messages_self_test
                     fault_table_self_test find_unregistered_self_test
                     PROPERTIES LABELS unit TIMEOUT 60)

# For scripts/find-leftovers: what fixtures have below the build folder while tests run.
set_property(GLOBAL PROPERTY POSTRIDER_FIXTURE_FOLDERS "")

# Helpers and suites stand before the tests that ask whether they are there.
foreach(folder IN ITEMS run servers conformance unit core engine backends cost telegram brokers consumers
                        kafka runners outbox compile_fail scenarios simulation models process scale
                        protocol aws
                        cli mail operate released security adoption chaos fuzz examples sagas package
                        clients code_sagas)
  add_subdirectory(${folder})
  set_property(DIRECTORY ${folder} APPEND
               PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_SOURCE_DIR}/label_faults.cmake")
endforeach()

# The programs that CTest's fixtures and the Python tests start.
postrider_label_needs(
  conformance,scenarios,simulation,process,chaos,jobs,consumers,sagas,cli,examples,package,browser,security,fuzz
  chaos-proxy mariadb-supervisor postgres-supervisor rabbitmq-supervisor)
postrider_label_needs(chaos amqp_consumer_test kafka_test relay_destination_test)
postrider_label_needs(consumers kafka_test)
postrider_label_needs(unit planted-leftovers)

get_property(fixture_folders GLOBAL PROPERTY POSTRIDER_FIXTURE_FOLDERS)
list(JOIN fixture_folders "\n" fixture_folders)
file(WRITE "${PROJECT_BINARY_DIR}/tests/fixture_folders.txt" "${fixture_folders}\n")
