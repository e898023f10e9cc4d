# Finds the [stores] of a process, and keeps its work running for each of them.
postrider_subject(stores
  USES adoption monitoring routes session
  SOURCES
    identity_claims.hpp identity_claims.cpp
    identity_gate.hpp identity_gate.cpp
    open_work.hpp open_work.cpp
    store_list.hpp store_list.cpp
    store_metrics.hpp
    supervisor.hpp supervisor.cpp)
