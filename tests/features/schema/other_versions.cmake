# postrider-next is the program with ${next_migrations} in addition, which alter the tables that a
# relay works on; see docs/internals/schema.md.
#
# Only the file of each store that reads the migrations is compiled again. The linker then
# leaves its namesake in the archive, so that one is in no unity file: see
# postrider_embed_migrations.
function(postrider_add_next_store store)
  set(library postrider_store_${store})
  set(folder "${CMAKE_CURRENT_BINARY_DIR}/next")
  get_target_property(statements ${library} POSTRIDER_SQL_FILES)
  get_target_property(migrations ${library} POSTRIDER_MIGRATION_FILES)
  list(APPEND migrations ${next_migrations})

  set(header "${folder}/store_${store}_sql.hpp")
  set(script "${PROJECT_SOURCE_DIR}/cmake/embed_sql_script.cmake")
  add_custom_command(
    OUTPUT "${header}"
    COMMAND "${CMAKE_COMMAND}" -DNAME=store_${store} "-DOUTPUT=${header}"
            "-DSTATEMENTS=${statements}" "-DMIGRATIONS=${migrations}" -P "${script}"
    DEPENDS "${script}" ${statements} ${migrations}
    VERBATIM)

  set(sources "${PROJECT_SOURCE_DIR}/src/store/${store}/schema/${store}_schema.cpp")
  target_sources(postrider-next PRIVATE ${sources} "${header}")
  target_include_directories(postrider-next PRIVATE "${folder}"
                             $<TARGET_PROPERTY:${library},INCLUDE_DIRECTORIES>)
  get_target_property(links ${library} POSTRIDER_LINKS)
  target_link_libraries(postrider-next PRIVATE ${links})
endfunction()

add_executable(postrider-next $<TARGET_OBJECTS:postrider>)
postrider_compile_flags(postrider-next)
target_compile_options(postrider-next PRIVATE -O0)
target_link_options(postrider-next PRIVATE -s)
target_link_libraries(postrider-next PRIVATE postrider::program)
set_target_properties(postrider-next PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
foreach(store sqlite postgres mariadb)
  if(TARGET postrider_store_${store})
    postrider_add_next_store(${store})
  endif()
endforeach()
