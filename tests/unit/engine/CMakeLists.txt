# The relay's threads, and the runner of services.
postrider_test_folder()

postrider_test(engine_unit_test
  SOURCES publisher_lane_test.cpp relay_test.cpp
  DEPENDS engine store_memory publisher_memory)

if(TARGET postrider AND TARGET postrider_store_sqlite)
  postrider_test(services_stress_test
    SOURCES services_stress_test.cpp
    DEPENDS core features service test_program test_servers postrider_dep_json)
  add_dependencies(services_stress_test postrider)
endif()
