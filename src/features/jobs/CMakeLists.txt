# `job` and `queue`.
postrider_feature(jobs
  USES events
  SOURCES
    backlog.cpp
    commands.hpp commands.cpp
    job.cpp
    job_detail_view.cpp
    job_enqueue.cpp
    job_result.cpp
    job_view.hpp job_view.cpp
    job_writing.hpp job_writing.cpp
    queue.cpp
  SQL sql/job_backlog.sql sql/jobs.sql)
