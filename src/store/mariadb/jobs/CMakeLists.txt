postrider_subject(jobs
  SOURCES
    job_sessions.sql)
