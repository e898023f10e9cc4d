databaseChangeLog:
  - include:
      file: db/migration/V1__accounts.sql
  - include:
      file: io/postrider/changelog.yaml
