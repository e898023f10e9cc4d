# No product words here: errors, identities, time, chance, text.
postrider_library(base
  SOURCES
    allocator.hpp
    assert.hpp assert.cpp
    base64.hpp base64.cpp
    bell.hpp bell.cpp
    bounded_queue.hpp
    byte_order.hpp
    check_warning.hpp
    chunks.hpp
    clock.cpp
    derived_id.hpp
    descriptor.hpp
    detached_call.hpp
    digest.hpp digest.cpp
    duration.hpp duration.cpp
    http_fields.hpp http_fields.cpp
    http_url.hpp http_url.cpp
    id_table.hpp
    ids.cpp
    keyed_calls.hpp keyed_calls.cpp
    mutex.hpp
    percent_encoding.hpp
    prefetch.hpp
    random.cpp
    result.cpp
    repeated_headers.hpp
    shortage.hpp shortage.cpp
    shared_in_process.hpp
    sigpipe_guard.hpp
    system.hpp system.cpp
    text.hpp text.cpp
    thread_pointer.hpp thread_pointer.cpp
    timestamp_text.hpp timestamp_text.cpp
    try.hpp
    urgent_scope.hpp
    url.hpp url.cpp
    utf8.hpp utf8.cpp
    uuid_text.hpp
    words.hpp words.cpp
    worker_version.hpp
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_openssl postrider_dep_utfcpp)

option(POSTRIDER_PORTABLE_SYSTEM "Use the library's portable system calls on Linux too" OFF)
set_source_files_properties(system.cpp PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS $<$<BOOL:${POSTRIDER_PORTABLE_SYSTEM}>:POSTRIDER_PORTABLE_SYSTEM>)

math(EXPR version_number "${PROJECT_VERSION_MAJOR} * 1000 + ${PROJECT_VERSION_MINOR}")
set_source_files_properties(thread_pointer.cpp PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON
  COMPILE_DEFINITIONS POSTRIDER_VERSION_NUMBER=${version_number})
