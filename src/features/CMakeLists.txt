# One folder for each feature, with its commands, logic, views, SQL and background work. They form
# one library, and all their statements are in "features_sql.hpp".

# postrider_feature(<folder> SOURCES <file>... [SQL <file>...])
#
# A unity file never mixes two features, so their unnamed namespaces are independent.
function(postrider_feature name)
  postrider_parse(postrider_feature "" "SOURCES;SQL")
  list(TRANSFORM arg_SOURCES PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FEATURE_SOURCES ${arg_SOURCES})
  list(TRANSFORM arg_SQL PREPEND "${name}/")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FEATURE_SQL ${arg_SQL})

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
  DEPENDS cli daemon
  PRIVATE_DEPENDS
    base checker core engine receive saga service simulation store_adoption store_common values
    postrider_dep_fmt postrider_dep_json Threads::Threads)
set_target_properties(postrider_features PROPERTIES UNITY_BUILD_MODE GROUP)

get_property(statements GLOBAL PROPERTY POSTRIDER_FEATURE_SQL)
postrider_embed_sql(features FILES ${statements})
