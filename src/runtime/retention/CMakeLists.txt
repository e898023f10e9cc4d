# The purger of a configuration, with its archive.
postrider_subject(retention
  USES excerpts integrity session
  SOURCES
    archive.hpp archive.cpp
    purger.hpp purger.cpp)
