# Prometheus alert rules. Use one scrape job per database: every relay reports the same backlog,
# so the rules aggregate by `job`. tests/features/monitoring/metrics_test.py makes each of them fire.
groups:
  - name: postrider
    rules:
      - alert: PostriderLag
        expr: max by (job) (postrider_oldest_unrouted_age_seconds) > 300
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The oldest unrouted event has waited {{ $value | humanizeDuration }}."
          runbook: docs/operate/runbooks.md#a-large-backlog

      - alert: PostriderDeliveryLag
        expr: max by (job, route) (postrider_oldest_due_age_seconds) > 900
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if eq $labels.route "@enqueue" }}A job{{ else }}A delivery or job of {{ $labels.route }}{{ end }}
            has been due for {{ $value | humanizeDuration }}.
          runbook: docs/operate/runbooks.md#a-large-backlog

      - alert: PostriderNoRelay
        expr: >-
          min by (job) (postrider_unowned_partitions) > 0
          unless max by (job) (postrider_relay_needed) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No relay owns {{ $value }} of the partitions."
          runbook: docs/operate/runbooks.md#no-relay-is-working

      - alert: PostriderNoWorker
        expr: max by (job, queue) (postrider_queue_unattended) == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Jobs are due in the queue {{ $labels.queue }}, and no worker serves it."
          runbook: docs/operate/runbooks.md#a-queue-has-no-worker

      - alert: PostriderAbsent
        expr: absent(postrider_sample_success)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No relay and no `postrider serve` can be scraped."
          runbook: docs/operate/runbooks.md#no-relay-is-working

      - alert: PostriderDatabaseErrors
        expr: sum by (job, instance) (rate(postrider_store_errors_total[2m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Database calls of {{ $labels.instance }} keep failing."
          runbook: docs/operate/runbooks.md#the-database-fails

      - alert: PostriderBacklogUnknown
        expr: max by (job) (postrider_sample_success) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The backlog cannot be counted, so the alerts about it cannot fire."
          runbook: docs/operate/runbooks.md#the-database-fails

      - alert: PostriderDestinationDown
        expr: max by (job, route) (postrider_circuit_open) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The destination of {{ $labels.route }} is not taking events."
          runbook: docs/operate/runbooks.md#a-destination-is-down

      - alert: PostriderDeadLetters
        expr: max by (job, route) (postrider_deliveries{state="failed"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if eq $labels.route "@enqueue" }}{{ $value }} jobs have failed.{{ else }}{{ $labels.route }}
            has {{ $value }} dead letters, which may hold up their aggregates.{{ end }}
          runbook: docs/operate/runbooks.md#dead-letters-and-poison-events

      - alert: PostriderInboxDeadLetters
        expr: max by (job, consumer, source) (postrider_inbox_messages{state="failed"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.consumer }} has given up {{ $value }} received messages."
          runbook: docs/operate/runbooks.md#a-receiver-has-dead-letters

      - alert: PostriderReceiverDown
        expr: >-
          max by (job, consumer, queue) (postrider_receiver_source_up * postrider_receiver_handler_up) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.consumer }} cannot reach {{ $labels.queue }} or its handler."
          runbook: docs/operate/runbooks.md#a-receiver-is-down

      - alert: PostriderReceiverMissedMessages
        expr: >-
          sum by (job, consumer, queue) (
            postrider_receiver_vanished_total
            - (postrider_receiver_vanished_total offset 1h or 0 * postrider_receiver_vanished_total)) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.queue }} deleted {{ $value }} messages before {{ $labels.consumer }} handled them."
          runbook: docs/operate/runbooks.md#a-receiver-has-missed-messages

      - alert: PostriderStuckSagas
        expr: max by (job, saga, reason) (postrider_stuck_sagas) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} instances of {{ $labels.saga }} are stuck: {{ $labels.reason }}."
          runbook: docs/operate/runbooks.md#a-saga-is-stuck

      - alert: PostriderHeldEvents
        expr: max by (job) (postrider_held_events) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} events match no route."
          runbook: docs/operate/runbooks.md#events-without-a-route

      - alert: PostriderRoutePaused
        expr: max by (job, route) (postrider_route_paused) == 1
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.route }} waits for somebody to resume it."
          runbook: docs/operate/runbooks.md#a-route-is-paused

      - alert: PostriderStuckWork
        expr: max by (job, feature, name) (postrider_work_needs_attention) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.feature }} {{ $labels.name }} is stuck or has set items aside."
          runbook: docs/operate/runbooks.md#background-work-is-stuck
