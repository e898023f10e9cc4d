# Jobs that subscribe to events. See docs/internals/subscribers.md.
postrider_subject(subscribers
  USES housekeeping routes session
  SOURCES
    declarations.hpp declarations.cpp
    defined_options.hpp defined_options.cpp
    diverted_jobs.hpp diverted_jobs.cpp
    handler_warnings.hpp handler_warnings.cpp
    pauses.hpp pauses.cpp
    registering.hpp registering.cpp
    subscriber_jobs.hpp subscriber_jobs.cpp)
