# The list of features, and the two programs that are made of them.
postrider_library(program OPTIMIZE -Og SOURCES all_features.hpp all_features.cpp DEPENDS features)

postrider_executable(postrider SOURCES main.cpp)
# The linker keeps the first copy of each template, so the fully optimised copies come first.
foreach(library IN ITEMS core engine values base store_common store_postgres store_mariadb
                         store_sqlite store_sql publisher_common)
  if(TARGET postrider_${library})
    target_link_libraries(postrider PRIVATE $<TARGET_OBJECTS:postrider_${library}>)
  endif()
endforeach()
target_link_libraries(postrider PRIVATE postrider::program)

# Writes the man pages and docs/reference. It is not installed.
add_executable(postrider-manual manual_main.cpp)
postrider_compile_flags(postrider-manual)
postrider_optimize_less(postrider-manual -Og)
target_link_libraries(postrider-manual PRIVATE postrider::program postrider_dep_fmt)
target_compile_definitions(postrider-manual PRIVATE "POSTRIDER_VERSION=\"${PROJECT_VERSION}\"")
