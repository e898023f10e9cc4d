# What people and machines get to see of a running relay or worker.
postrider_library(observe
  SOURCES
    backlog.hpp
    blocked_work.hpp
    census.hpp census.cpp
    exporter.hpp exporter.cpp
    forwarding_runner.hpp
    health.hpp health.cpp
    histogram_batch.hpp
    job_flow.hpp
    log.hpp log.cpp log_limiter.hpp log_line.cpp
    lossy_sink.hpp lossy_sink.cpp
    metered.hpp metered.cpp
    metrics.hpp metrics.cpp
    problem.hpp
    receiver_metrics.hpp receiver_metrics.cpp
    route_health.hpp
    sample_metrics.cpp
    sampler.hpp sampler.cpp
    service_failures.hpp service_failures.cpp
    systemd.hpp systemd.cpp
    tracing.hpp tracing.cpp
  DEPENDS base service store_sql values
  PRIVATE_DEPENDS
    postrider_dep_fmt postrider_dep_json postrider_dep_prometheus postrider_dep_spdlog
    Threads::Threads)

postrider_embed_sql(observe FILES sql/census.sql)
