# The destinations that need no server.
postrider_test_folder()

if(TARGET postrider_publisher_memory)
  postrider_test(memory_publisher_test
    SOURCES memory_publisher_test.cpp
    DEPENDS publisher_memory publisher_conformance)
endif()

if(TARGET postrider_publisher_file AND TARGET postrider_publisher_conformance)
  postrider_test(file_publisher_test
    SOURCES file_publisher_test.cpp
    DEPENDS publisher_file publisher_conformance postrider_dep_json)
endif()
