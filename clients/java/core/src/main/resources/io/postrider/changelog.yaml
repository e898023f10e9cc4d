# Applies those steps of Postrider's schema that its table postrider_schema does not record yet.
databaseChangeLog:
  - changeSet:
      id: migrate
      author: postrider
      runAlways: true
      runOnChange: true
      changes:
        - customChange:
            class: io.postrider.LiquibaseChange
            schema: ${postrider.schema}
            prefix: ${postrider.prefix}
