# What applications link. packaging/CMakeLists.txt reads this file.
postrider_component(file
  DESCRIPTION "Postrider's destination of files and standard output"
  LIBRARIES publisher_file)
