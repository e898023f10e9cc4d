# Code that must not compile, and why. Each file is compiled twice: as it is, which must succeed, and
# with POSTRIDER_EXPECT_FAILURE, which must fail with the words after `// expect:` in its first line.
# The first run proves that the second fails for its reason and not for a missing include.
postrider_test_folder()

set(cases
  app_completion_in_transaction.cpp
  app_message_without_transaction.cpp
  app_transact_coroutine.cpp
  app_unknown_connection.cpp
  app_unknown_transaction.cpp
  class_without_constructor.cpp
  event_name.cpp
  field_callable.cpp
  field_char.cpp
  field_const_member.cpp
  field_integer_key.cpp
  field_long_double.cpp
  field_nested_struct.cpp
  field_optional_twice.cpp
  field_plain_enum.cpp
  field_pointer.cpp
  field_string_view.cpp
  field_variant.cpp
  handler_abstract.cpp
  handler_changes_event.cpp
  handler_generic.cpp
  handler_mutable.cpp
  handler_not_callable.cpp
  handler_other_id.cpp
  handler_other_payload.cpp
  handler_result.cpp
  handler_scalar.cpp
  handler_service_by_value.cpp
  handler_text.cpp
  member_missing.cpp
  member_private.cpp
  member_static.cpp
  member_twice.cpp
  no_default_constructor.cpp
  no_member_listed.cpp
  not_an_event.cpp
  process_missing_rule.cpp
  saga_retriable_first.cpp
  saga_two_pivots.cpp
  saga_undo_after_pivot.cpp
  saga_undo_captures_result.cpp
  saga_without_undo.cpp)

set(compile "${CMAKE_CXX_COMPILER}" ${postrider_library_flag} -std=c++23
    "-I${PROJECT_SOURCE_DIR}/include" "-I${PROJECT_SOURCE_DIR}/tests")

# The reverse: the flags that the releases accept. Only handlers and libpqxx have ever needed RTTI.
file(GLOB_RECURSE without_rtti RELATIVE "${PROJECT_SOURCE_DIR}/include" CONFIGURE_DEPENDS
     "${PROJECT_SOURCE_DIR}/include/*.hpp")
list(FILTER without_rtti EXCLUDE REGEX
     "/(app|app/binding|handlers|pqxx|runner/process|runner/thread|saga/function|.*_conformance)\\.hpp$")
list(TRANSFORM without_rtti PREPEND -include)
add_test(NAME public_headers_compile_without_rtti
         COMMAND ${compile} -fsyntax-only -fno-rtti -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Werror
                 ${without_rtti} "${CMAKE_CURRENT_SOURCE_DIR}/writer_without_rtti.cpp")
set_tests_properties(public_headers_compile_without_rtti PROPERTIES TIMEOUT 120)

# Parsing the public headers would be most of each compilation.
set(headers "${CMAKE_CURRENT_BINARY_DIR}/headers.hpp")
file(CONFIGURE OUTPUT "${headers}" CONTENT [[
#include <postrider/app.hpp>
#include <postrider/handlers.hpp>
#include <postrider/saga/builder.hpp>
#include <postrider/saga/process.hpp>
#include <postrider/typed_event.hpp>
]])
add_test(NAME compile_fail.precompile COMMAND ${compile} -x c++-header "${headers}" -o "${headers}.gch")
set_tests_properties(compile_fail.precompile PROPERTIES
                     TIMEOUT 120 FIXTURES_SETUP precompiled_headers)
list(APPEND compile -fsyntax-only -include "${headers}")

foreach(case IN LISTS cases)
  cmake_path(GET case STEM name)
  file(STRINGS ${case} first_line LIMIT_COUNT 1)
  if(NOT first_line MATCHES "^// expect: (.+)$")
    message(FATAL_ERROR "tests/packaging/compile_fail/${case}: the first line must be `// expect: ...`")
  endif()
  set(expected "${CMAKE_MATCH_1}")

  add_test(NAME compile_fail.${name}.compiles_without
           COMMAND ${compile} -Wall -Wextra -Werror "${CMAKE_CURRENT_SOURCE_DIR}/${case}")
  add_test(NAME compile_fail.${name}.is_refused
           COMMAND ${compile} -DPOSTRIDER_EXPECT_FAILURE "${CMAKE_CURRENT_SOURCE_DIR}/${case}")
  set_tests_properties(compile_fail.${name}.compiles_without compile_fail.${name}.is_refused
                       PROPERTIES TIMEOUT 120 FIXTURES_REQUIRED precompiled_headers)
  # The words decide, so the exit code need not: they stand only behind an `error:`.
  set_tests_properties(compile_fail.${name}.is_refused PROPERTIES
                       PASS_REGULAR_EXPRESSION "error: [^\n]*${expected}")
  postrider_part(library compile_fail.${name}.compiles_without compile_fail.${name}.is_refused)
endforeach()
postrider_part(library compile_fail.precompile)
