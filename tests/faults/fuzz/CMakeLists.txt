# Generated input: properties by RapidCheck, and every parser under libFuzzer. See
# docs/internals/checker.md.
postrider_test_folder()

# Both reach into every backend.
foreach(backend IN ITEMS SQLITE POSTGRES MARIADB RABBITMQ NATS HTTP)
  if(NOT POSTRIDER_HAS_${backend})
    return()
  endif()
endforeach()

find_library(POSTRIDER_RAPIDCHECK rapidcheck)
find_file(POSTRIDER_RAPIDCHECK_HEADER rapidcheck.h)
if(NOT POSTRIDER_RAPIDCHECK OR NOT POSTRIDER_RAPIDCHECK_HEADER)
  message(STATUS "No property tests: they need RapidCheck")
else()
  postrider_test(properties_test
    SOURCES properties_test.cpp
    DEPENDS broker_common config core publisher_common store_common test_mariadb store_mariadb
    ONE_PROCESS ON)
  target_link_libraries(properties_test PRIVATE "${POSTRIDER_RAPIDCHECK}")
  target_compile_options(properties_test PRIVATE -Wno-deprecated-declarations) # RapidCheck uses std::aligned_storage.
  set_tests_properties(properties_test PROPERTIES
    FIXTURES_REQUIRED mariadb
    ENVIRONMENT "RC_PARAMS=seed=1 max_success=200;POSTRIDER_TEST_MARIADB=${POSTRIDER_MARIADB_FOLDER}")
endif()

file(GLOB clang_runtimes /usr/lib/llvm-22/lib/clang/*/lib/linux)
find_library(POSTRIDER_LIBFUZZER clang_rt.fuzzer-${CMAKE_SYSTEM_PROCESSOR} PATHS ${clang_runtimes})
if(NOT POSTRIDER_LIBFUZZER OR POSTRIDER_SANITIZE OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  message(STATUS "No fuzzers: they need libFuzzer, g++ and a preset without sanitizers")
  return()
endif()

add_executable(fuzzer answers.cpp documents.cpp main.cpp targets.hpp)
postrider_part_needs(fuzz fuzzer)

# Compiles files of a library once more, instrumented. They come first in the link and so
# replace their plain twins; whatever else they call comes from the library.
function(postrider_fuzz_sources name)
  get_target_property(folder postrider_${name} SOURCE_DIR)
  list(TRANSFORM ARGN REPLACE ".+" "${folder}/\\0.cpp" OUTPUT_VARIABLE files)
  target_sources(fuzzer PRIVATE ${files})
  set_source_files_properties(${files} PROPERTIES UNITY_GROUP ${name})
  target_include_directories(fuzzer PRIVATE "$<TARGET_PROPERTY:postrider_${name},INCLUDE_DIRECTORIES>")
  target_link_libraries(fuzzer PRIVATE postrider_${name})
endfunction()

postrider_fuzz_sources(admin token)
postrider_fuzz_sources(base base64 http_fields http_url ids timestamp_text utf8)
postrider_fuzz_sources(broker_amqp amqp_url)
postrider_fuzz_sources(broker_common server_url)
postrider_fuzz_sources(broker_nats jetstream_reply)
postrider_fuzz_sources(checker json_lines table_checks trace_checks)
postrider_fuzz_sources(cli given)
postrider_fuzz_sources(config declared_sagas document duration expand load settings_check time_text
                       unknown_key)
postrider_fuzz_sources(runtime replay/event_record)
postrider_fuzz_sources(consumer_common task_message)
postrider_fuzz_sources(publisher_http http_addresses http_answer http_statuses)
postrider_fuzz_sources(publisher_telegram telegram_answer)
postrider_fuzz_sources(runner_exec result_line)
postrider_fuzz_sources(runner_process frames)
postrider_fuzz_sources(schedule cron)
postrider_fuzz_sources(store_common durations_codec headers_codec hooks_codec strings_codec)
postrider_fuzz_sources(store_mariadb outbox/mariadb_read_mark connection/mariadb_url)
postrider_fuzz_sources(store_postgres wal/pgoutput outbox/postgres_read_mark)
postrider_fuzz_sources(values event_template json_codec saga_json webhook)

set(sanitizers -fsanitize=address,undefined,float-cast-overflow -fno-sanitize-recover=all
               -fno-sanitize=vptr,null,alignment,pointer-overflow)
target_compile_options(fuzzer PRIVATE -O0 -g1 -fsanitize-coverage=trace-pc ${sanitizers})
target_compile_definitions(fuzzer PRIVATE _GLIBCXX_ASSERTIONS)
target_include_directories(fuzzer PRIVATE "${PROJECT_SOURCE_DIR}/tests")
postrider_precompile_headers(fuzzer <chrono> <fmt/format.h> <nlohmann/json.hpp>)
target_link_libraries(fuzzer PRIVATE "${POSTRIDER_LIBFUZZER}" postrider_dep_fmt postrider_dep_json
                                     postrider_dep_toml postrider_registry_all)
# Without PIE the addresses of code, and so the coverage and the whole run, are the same each time.
target_link_options(fuzzer PRIVATE ${sanitizers} -no-pie LINKER:--allow-multiple-definition
                                   LINKER:--wrap=__sanitizer_cov_trace_pc -fuse-ld=bfd)
set_target_properties(fuzzer PROPERTIES
  UNITY_BUILD_MODE GROUP RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")

file(GLOB corpora CONFIGURE_DEPENDS corpus/*)
foreach(corpus IN LISTS corpora)
  cmake_path(GET corpus FILENAME target)
  file(GLOB inputs CONFIGURE_DEPENDS "${corpus}/*")
  list(JOIN inputs "," inputs)
  string(REGEX REPLACE ".+_answer$" "S18_\\0" name ${target})
  add_test(NAME fuzz.${name}
           COMMAND fuzzer --target=${target} -seed=1 -runs=500 -use_cmp=0 -verbosity=0
                   "-seed_inputs=${inputs}" "-dict=${CMAKE_CURRENT_SOURCE_DIR}/edges.dict")
  # The leak check needs ptrace, which containers often forbid. scripts/fuzz has it on.
  set_tests_properties(fuzz.${name} PROPERTIES
    TIMEOUT 300 ENVIRONMENT ASAN_OPTIONS=detect_leaks=0)
  postrider_part(fuzz fuzz.${name})
endforeach()
