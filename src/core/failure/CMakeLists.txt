postrider_subject(failure
  SOURCES
    backoff.hpp backoff.cpp
    batch_isolator.hpp batch_isolator.cpp
    circuit.hpp circuit.cpp
    culprit_search.hpp
    message_blame.hpp message_blame.cpp
    ordered_sender.hpp ordered_sender.cpp
    outage.hpp
    outcome_rules.hpp
    verdict.hpp verdict.cpp)
