# `job`, `queue`, `worker` and `attempt`.
postrider_feature(jobs
  SOURCES
    attempt.cpp
    backlog.cpp
    commands.hpp commands.cpp
    job.cpp
    job_detail_view.cpp
    job_enqueue.cpp
    job_result.cpp
    job_view.hpp job_view.cpp
    job_writing.hpp job_writing.cpp
    queue.cpp
    worker.cpp
    worker_list.cpp
  SQL sql/job_backlog.sql sql/jobs.sql)
