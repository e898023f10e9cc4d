# Prometheus alert rules. Use one scrape job per configuration: its relays report the same backlogs,
# so the rules aggregate by `job`, and by `store` if it has many stores.
# The tests in tests/features/monitoring make the rules fire.
groups:
  - name: postrider
    rules:
      - alert: PostriderLag
        expr: max by (job, store) (postrider_oldest_unrouted_age_seconds) > 300
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            The oldest unrouted event has waited {{ $value | humanizeDuration }}.
          runbook: docs/operate/runbooks.md#a-large-backlog

      - alert: PostriderDeliveryLag
        # Daemons before 0.7.0 have only the second metric, which includes blocked jobs.
        expr: >-
          (max by (job, store, route) (postrider_oldest_ready_age_seconds)
            or max by (job, store, route) (postrider_oldest_due_age_seconds)) > 900
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ if eq $labels.route "@enqueue" }}A job{{ else }}A delivery or job of {{ $labels.route }}{{ end }}
            has been due for {{ $value | humanizeDuration }}.
          runbook: docs/operate/runbooks.md#a-large-backlog

      - alert: PostriderBlockedKeys
        # A retry may still succeed, so it gets as much time as a due job. A dead letter gets none.
        expr: >-
          max by (job, store, route, queue, job_name, cause) (postrider_blocked_keys{cause="dead_letter"})
          or (max by (job, store, route, queue, job_name, cause) (postrider_blocked_keys)
            and max by (job, store, route, queue, job_name, cause) (postrider_oldest_blocked_age_seconds) > 900)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ $value }} keys of {{ $labels.job_name }} wait for a
            {{ if eq $labels.cause "retry" }}retry{{ else }}dead letter{{ end }}.
            `postrider status` names the jobs.
          runbook: docs/operate/runbooks.md#keys-are-blocked

      - alert: PostriderNoRelay
        expr: >-
          min by (job, store) (postrider_unowned_partitions) > 0
          unless max by (job, store) (postrider_relay_needed) == 0
          unless max by (job, store) (postrider_only_subscribers) == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            No relay owns {{ $value }} of the partitions.
          runbook: docs/operate/runbooks.md#no-relay-is-working

      - alert: PostriderNoWorker
        expr: max by (job, store, queue) (postrider_queue_unattended) == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            Jobs are due in the queue {{ $labels.queue }}, and no worker serves it.
          description: >-
            `postrider check` names the queue and the remedy. To stop a queue on purpose, pause it.

      - alert: PostriderNoSubscriberWorker
        expr: max by (job, store, subscriber) (postrider_subscriber_unattended) == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            Events wait for the subscriber {{ $labels.subscriber }}, and no running worker has it.
          description: >-
            Start a worker with the code of this subscriber, because a relay does not run it. Nothing is lost
            meanwhile. If you no longer need the subscriber, retire it.

      - alert: PostriderAbsent
        expr: absent(postrider_sample_success) and absent(postrider_store_discovery_success)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No relay and no `postrider serve` can be scraped. Workers do not report backlogs."
          runbook: docs/operate/runbooks.md#no-relay-is-working

      - alert: PostriderDatabaseErrors
        expr: sum by (job, store, instance) (rate(postrider_store_errors_total[2m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            Database calls of {{ $labels.instance }} keep failing.
          runbook: docs/operate/runbooks.md#the-database-fails

      - alert: PostriderBacklogUnknown
        expr: max by (job, store) (postrider_sample_success) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            The backlog cannot be counted, so the alerts about it cannot fire.
          runbook: docs/operate/runbooks.md#the-database-fails

      - alert: PostriderDestinationDown
        expr: max by (job, store, route) (postrider_circuit_open) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            The destination of {{ $labels.route }} is not taking events.
          runbook: docs/operate/runbooks.md#a-destination-is-down

      - alert: PostriderDeadLetters
        expr: max by (job, store, route) (postrider_deliveries{state="failed"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ if eq $labels.route "@enqueue" }}{{ $value }} jobs have failed.{{ else }}{{ $labels.route }}
            has {{ $value }} dead letters, which may hold up their aggregates.{{ end }}
          runbook: docs/operate/runbooks.md#dead-letters-and-poison-events

      - alert: PostriderInboxDeadLetters
        expr: max by (job, store, consumer, source) (postrider_inbox_messages{state="failed"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ $labels.consumer }} has given up {{ $value }} received messages.
          description: >-
            Deploy a fixed handler, and then run `postrider inbox retry`, or `postrider inbox discard`.

      - alert: PostriderReceiverDown
        expr: >-
          max by (job, store, consumer, queue) (postrider_receiver_source_up * postrider_receiver_handler_up) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ $labels.consumer }} cannot reach {{ $labels.queue }} or its handler.
          description: >-
            `postrider inbox status` says whether the broker or the handler is at fault. Messages wait, and use no
            attempts.

      - alert: PostriderOverdueHandler
        expr: sum by (job, store, consumer, queue) (postrider_receiver_overdue_handlers) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ $value }} handlers of {{ $labels.consumer }} still run after their timeout.
          description: >-
            In a C++ App, the log event handler_overdue names the message and the remedy. A client's receiver logs
            handler_stuck instead. That handler blocks its aggregate until it returns, so restart the application.

      - alert: PostriderReceiverMissedMessages
        expr: >-
          sum by (job, store, consumer, queue) (
            postrider_receiver_vanished_total
            - (postrider_receiver_vanished_total offset 1h or 0 * postrider_receiver_vanished_total)) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ $labels.queue }} deleted {{ $value }} messages before {{ $labels.consumer }} handled them.
          description: >-
            Raise the broker's retention, and have the sender run `postrider replay` for that period. Only Kafka, Redis
            and unfiltered NATS consumers reveal such a loss.

      - alert: PostriderStuckSagas
        expr: max by (job, store, saga, reason) (postrider_stuck_sagas) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ $value }} instances of {{ $labels.saga }} are stuck: {{ $labels.reason }}.
          description: >-
            Run `postrider saga list --stuck`. `postrider saga show` ends with the remedy. If many sagas have
            timer_overdue, repair their worker or route instead.

      - alert: PostriderHeldEvents
        expr: max by (job, store) (postrider_held_events) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ $value }} events match no subscriber and no route.
          description: >-
            `postrider check` names the types of the held events, and says how to deliver or drop them.

      - alert: PostriderRoutePaused
        expr: max by (job, store, route) (postrider_route_paused) == 1
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ $labels.route }} waits for somebody to resume it.
          runbook: docs/operate/runbooks.md#a-route-is-paused

      - alert: PostriderStuckWork
        expr: max by (job, store, feature, name) (postrider_work_needs_attention) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with $labels.store }}{{ . }}: {{ end -}}
            {{ $labels.feature }} {{ $labels.name }} is stuck or has set items aside.
          description: >-
            `postrider status` names the work, its failure and the next command. The work continues when the cause is
            gone, but you must resume a failed replay.

      - alert: PostriderStoreDown
        expr: min by (job, store, instance) (postrider_store_ready) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.store }}: {{ $labels.instance }} cannot serve this store."
          description: >-
            The dashboard's list of stores shows the cause. The process keeps trying, and serves the other stores
            meanwhile. Only a store that is stalled needs a restart.

      - alert: PostriderStoreDiscoveryFails
        expr: min by (job, instance) (postrider_store_discovery_success) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot list the stores, so it does not serve new ones."
          description: >-
            The dashboard's list of stores shows the cause. The process keeps trying, and serves the other stores
            meanwhile. Only a store that is stalled needs a restart.
