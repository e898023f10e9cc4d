add_link_options($<$<BOOL:${POSTRIDER_HAS_MOLD}>:-fuse-ld=mold>)

# Only these are optimised. Other tests spend their time in the product and the servers.
add_subdirectory(stores/memory)
add_subdirectory(simulator)
add_compile_options(-O0 $<$<CONFIG:RelWithDebInfo>:-g0>)

# The checks of structure and documents in `make lint` are programs of ours as well.
add_test(NAME lint_tree_self_test
         COMMAND "${POSTRIDER_PYTHON}" "${PROJECT_SOURCE_DIR}/scripts/lint-tree" --self-test)
add_test(NAME lint_docs_self_test
         COMMAND "${POSTRIDER_PYTHON}" "${PROJECT_SOURCE_DIR}/scripts/lint-docs" --self-test)
add_test(NAME control_table_self_test
         COMMAND "${PROJECT_SOURCE_DIR}/scripts/control-table" --self-test)
add_test(NAME find_unregistered_self_test
         COMMAND "${PROJECT_SOURCE_DIR}/scripts/find-unregistered" --self-test)
set_tests_properties(lint_tree_self_test lint_docs_self_test
                     control_table_self_test find_unregistered_self_test
                     PROPERTIES LABELS support TIMEOUT 60)

# For scripts/find-leftovers: what fixtures have below the build folder while tests run.
set_property(GLOBAL PROPERTY POSTRIDER_FIXTURE_FOLDERS "")

# The tests of released clients expect the servers' addresses in <build>/tests/servers.
add_subdirectory(support/run)
add_subdirectory(support/servers servers)

# Helpers and suites stand before the tests that ask whether they are there.
set(folders support conformance unit unit/core unit/engine stores)
if(TARGET postrider AND POSTRIDER_HAS_SQLITE)
  list(APPEND folders
    stores/cost
    features/adoption features/app features/cli features/dashboard features/inbox
    features/jobs features/jobs/engine features/jobs/runners
    features/monitoring features/outbox features/relay features/relay/scale features/replay
    features/retention features/routes features/sagas features/sagas/code features/schema
    features/security features/connections
    connectors/amqp connectors/aws connectors/brokers connectors/http connectors/kafka
    connectors/local connectors/mail connectors/telegram
    faults faults/clusters faults/fuzz faults/models faults/scenarios faults/simulation
    packaging packaging/compile_fail packaging/docs packaging/examples packaging/library
    clients/cpp clients clients/protocol guarantees released)
endif()
foreach(folder IN LISTS folders)
  add_subdirectory(${folder})
endforeach()

get_property(fixture_folders GLOBAL PROPERTY POSTRIDER_FIXTURE_FOLDERS)
list(JOIN fixture_folders "\n" fixture_folders)
file(WRITE "${PROJECT_BINARY_DIR}/tests/fixture_folders.txt" "${fixture_folders}\n")
