# One folder for each feature, with its commands, logic, views and SQL. They form one library, and
# src/tables runs their statements. Their background work is in src/runtime.

# These features are compiled in the unity file of another one, because each file spends seconds on
# instantiating the JSON library. Names in their unnamed namespaces must therefore differ.
set(unit_of_common sagas)
set(unit_of_config schema)
set(unit_of_dead access)
set(unit_of_excerpts retention)
set(unit_of_identity schema)
set(unit_of_verify access)
set(unit_of_worker jobs)

# postrider_feature(<folder> [USES <feature>...] SOURCES <file>... [SQL <file>...])
#
# A feature may include `common` and the features in USES. scripts/lint-tree checks this, and that
# no features use each other.
function(postrider_feature name)
  postrider_parse(postrider_feature "" "USES;SOURCES;SQL")
  list(TRANSFORM arg_SOURCES PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FEATURE_SOURCES ${arg_SOURCES})
  list(TRANSFORM arg_SQL PREPEND "${name}/")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FEATURE_SQL ${arg_SQL})

  if(DEFINED unit_of_${name})
    set(name ${unit_of_${name}})
  endif()
  set(batch_size 40)
  if(CMAKE_UNITY_BUILD_BATCH_SIZE)
    set(batch_size ${CMAKE_UNITY_BUILD_BATCH_SIZE})
  endif()
  list(FILTER arg_SOURCES INCLUDE REGEX "[.]cpp$")
  set(count 0)
  foreach(source IN LISTS arg_SOURCES)
    math(EXPR batch "${count} / ${batch_size}")
    math(EXPR count "${count} + 1")
    set_source_files_properties(${source} DIRECTORY .. PROPERTIES UNITY_GROUP ${name}_${batch})
  endforeach()
endfunction()

file(GLOB folders RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" CONFIGURE_DEPENDS "*/CMakeLists.txt")
list(TRANSFORM folders REPLACE "/CMakeLists.txt$" "")
foreach(folder IN LISTS folders)
  add_subdirectory(${folder})
endforeach()

get_property(sources GLOBAL PROPERTY POSTRIDER_FEATURE_SOURCES)
postrider_library(features
  OPTIMIZE -Og
  SOURCES ${sources}
  DEPENDS cli daemon registry_all
  PRIVATE_DEPENDS
    base checker core engine receive saga service store_adoption store_common values
    postrider_dep_fmt postrider_dep_json Threads::Threads)
set_target_properties(postrider_features PROPERTIES UNITY_BUILD_MODE GROUP)

get_property(statements GLOBAL PROPERTY POSTRIDER_FEATURE_SQL)
postrider_embed_sql(tables FILES ${statements})
