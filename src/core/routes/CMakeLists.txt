# Which routes exist, and which definition of each is in force. See docs/internals/deployments.md.
postrider_subject(routes
  SOURCES
    deployment.hpp deployment.cpp
    has_got.hpp has_got.cpp
    places.hpp places.cpp
    reconcile.hpp reconcile.cpp
    registration.hpp registration.cpp
    route_view.hpp route_view.cpp
    succession.hpp succession.cpp
    transfers.hpp transfers.cpp)
