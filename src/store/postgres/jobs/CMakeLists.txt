postrider_subject(jobs
  USES connection
  SOURCES
    postgres_job_fetcher.hpp postgres_job_fetcher.cpp
    postgres_job_listener.hpp postgres_job_listener.cpp
    postgres_job_positions.hpp postgres_job_positions.cpp
    postgres_job_record.hpp postgres_job_record.cpp
    postgres_job_rows.hpp postgres_job_rows.cpp
    postgres_job_store.cpp
    job_fetch.sql
    job_pieces.sql
    job_positions.sql
    jobs.sql)
