# The description of a configuration key. It is separate because the registry needs it too.
postrider_library(config_spec
  OPTIMIZE -Og
  SOURCES key_spec.hpp key_spec.cpp
  DEPENDS base
  PRIVATE_DEPENDS postrider_dep_fmt)
