# Applies those steps of Postrider's schema that its table postrider_schema does not record yet.
databaseChangeLog:
  - changeSet:
      id: migrate
      author: postrider
      dbms: "!h2,!hsqldb,!derby,!sqlite"  # An application's tests may run its changelog on these.
      runAlways: true
      runOnChange: true
      changes:
        - customChange:
            class: io.postrider.LiquibaseChange
            schema: ${postrider.schema}
            prefix: ${postrider.prefix}
