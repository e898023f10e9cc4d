# Puts the engines and the services of one database together.
postrider_subject(assembly
  USES adoption excerpts housekeeping integrity monitoring receiver replay retention routes session
    subscribers
  SOURCES
    assembled_relay.hpp assembled_relay.cpp
    copy_check.hpp copy_check.cpp
    reader_waker.hpp
    runtime.hpp runtime.cpp
    sources.hpp sources.cpp)
