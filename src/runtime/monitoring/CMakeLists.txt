# Logs, alerts, spans and the record of failing services.
postrider_subject(monitoring
  USES session
  SOURCES
    backlog_watch.hpp backlog_watch.cpp
    failure_recorder.hpp failure_recorder.cpp
    logging.hpp logging.cpp
    pool_service.hpp pool_service.cpp
    pooler_warning.hpp pooler_warning.cpp
    service_reporter.hpp service_reporter.cpp
    telemetry.hpp telemetry.cpp)
