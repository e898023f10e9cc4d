postrider_subject(doctor
  USES connection outbox
  SOURCES
    mariadb_doctor.cpp
    doctor.sql)
