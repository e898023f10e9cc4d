# Decides what is wrong with the work of a store.
postrider_subject(problems
  USES monitoring routes
  SOURCES
    assessment.hpp assessment.cpp
    checks.hpp)
