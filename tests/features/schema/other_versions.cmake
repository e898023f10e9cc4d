# Two other versions of the program for the upgrade tests; see ADR 0039. They differ from this one
# in the migrations that they know:
#
#   postrider-previous   has only those of the last release
#   postrider-next       also has ${next_migrations}, which alter the tables that a relay works on
#
# Only the file of each store that reads the migrations is compiled again. The linker then
# leaves its namesake in the archive, so that one is in no unity file: see
# postrider_embed_migrations.
function(postrider_add_store_of_version version store)
  set(library postrider_store_${store})
  set(folder "${CMAKE_CURRENT_BINARY_DIR}/${version}")
  get_target_property(statements ${library} POSTRIDER_SQL_FILES)
  get_target_property(migrations ${library} POSTRIDER_MIGRATION_FILES)
  list(SORT migrations)
  if(version STREQUAL "previous")
    file(STRINGS "${PROJECT_SOURCE_DIR}/src/store/common/usable_schema.hpp" line REGEX "oldest_usable_schema =")
    string(REGEX MATCH "[0-9]+" schema "${line}")
    math(EXPR files "2 * ${schema}")
    list(SUBLIST migrations 0 ${files} migrations)
  else()
    list(APPEND migrations ${next_migrations})
  endif()

  set(header "${folder}/store_${store}_sql.hpp")
  set(script "${PROJECT_SOURCE_DIR}/cmake/embed_sql_script.cmake")
  add_custom_command(
    OUTPUT "${header}"
    COMMAND "${CMAKE_COMMAND}" -DNAME=store_${store} "-DOUTPUT=${header}"
            "-DSTATEMENTS=${statements}" "-DMIGRATIONS=${migrations}" -P "${script}"
    DEPENDS "${script}" ${statements} ${migrations}
    VERBATIM)

  set(sources "${PROJECT_SOURCE_DIR}/src/store/${store}/schema/${store}_schema.cpp")
  target_sources(postrider-${version} PRIVATE ${sources} "${header}")
  target_include_directories(postrider-${version} PRIVATE "${folder}"
                             $<TARGET_PROPERTY:${library},INCLUDE_DIRECTORIES>)
  get_target_property(links ${library} POSTRIDER_LINKS)
  target_link_libraries(postrider-${version} PRIVATE ${links})
endfunction()

foreach(version previous next)
  set(target postrider-${version})
  add_executable(${target} $<TARGET_OBJECTS:postrider>)
  postrider_compile_flags(${target})
  target_compile_options(${target} PRIVATE -O0)
  target_link_options(${target} PRIVATE -s)
  target_link_libraries(${target} PRIVATE postrider::program)
  set_target_properties(${target} PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
  foreach(store sqlite postgres mariadb)
    if(TARGET postrider_store_${store})
      postrider_add_store_of_version(${version} ${store})
    endif()
  endforeach()
endforeach()
