postrider_subject(doctor
  USES connection outbox
  SOURCES
    sqlite_doctor.hpp sqlite_doctor.cpp
    doctor.sql)
