postrider_subject(doctor
  USES connection outbox
  SOURCES
    postgres_doctor.cpp
    postgres_doctor_checks.hpp postgres_doctor_checks.cpp
    doctor.sql)
