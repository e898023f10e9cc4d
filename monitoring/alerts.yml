# Prometheus alert rules. Use one scrape job per configuration: its relays report the same problems,
# so the rules aggregate by `job`, and by `store` if it has many stores.
# The tests in tests/features/monitoring make the rules fire.
groups:
  # These alerts fire for the problems that fail `postrider check`, and have their severity. To change
  # a limit, set it under [alerts] in postrider.toml.
  - name: postrider-problems
    rules:
      - record: job:postrider_problem:exceeded
        expr: max by (job, store, code, severity, check, subject, route, queue, job_name) (postrider_problem) == 1

      - alert: PostriderLag
        expr: job:postrider_problem:exceeded{code="events_old"}
        for: 2m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Events stay unrouted for too long."
          runbook: docs/operate/runbooks.md#a-large-backlog

      - alert: PostriderDeliveryLag
        expr: job:postrider_problem:exceeded{code=~"delivery_late|queue_paused"}
        for: 2m
        labels:
          severity: '{{ if eq $labels.severity "paused" }}warning{{ else }}{{ $labels.severity }}{{ end }}'
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Work of the {{ $labels.subject }} has been due for too long."
          runbook: docs/operate/runbooks.md#a-large-backlog

      - alert: PostriderBacklog
        expr: job:postrider_problem:exceeded{code="backlog_large"}
        for: 2m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}The backlog exceeds {{ $labels.check }}."
          runbook: docs/operate/runbooks.md#a-large-backlog

      - alert: PostriderBlockedKeys
        expr: job:postrider_problem:exceeded{code="keys_blocked"}
        for: 1m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Jobs wait behind a failed job of the {{ $labels.subject }}."
          runbook: docs/operate/runbooks.md#keys-are-blocked

      - alert: PostriderNoRelay
        expr: job:postrider_problem:exceeded{code="no_relay"}
        for: 1m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Events wait, and no relay is running."
          runbook: docs/operate/runbooks.md#no-relay-is-working

      - alert: PostriderNoWorker
        expr: job:postrider_problem:exceeded{code="queue_without_worker"}
        for: 1m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Jobs are due in the {{ $labels.subject }}, and no worker serves it."
          description: >-
            `postrider check` names the queue and the remedy. To stop a queue on purpose, pause it.

      - alert: PostriderNoSubscriberWorker
        expr: job:postrider_problem:exceeded{code="subscriber_without_worker"}
        for: 1m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Events wait for the {{ $labels.subject }}, without a worker."
          description: >-
            Start a worker with the code of this subscriber, because a relay does not run it. Nothing is lost
            meanwhile. If you no longer need the subscriber, retire it.

      - alert: PostriderRouteAbsent
        expr: job:postrider_problem:exceeded{code="route_unserved"}
        for: 1m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Events wait for the {{ $labels.subject }}, which no process has."
          runbook: docs/operate/runbooks.md#a-route-is-absent

      - alert: PostriderDestinationDown
        expr: job:postrider_problem:exceeded{code=~"route_down|route_failing"}
        for: 5m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}The destination of the {{ $labels.subject }} is not taking events."
          runbook: docs/operate/runbooks.md#a-destination-is-down

      - alert: PostriderDeadLetters
        expr: job:postrider_problem:exceeded{code=~"dead_letters|aggregates_halted"}
        for: 1m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}The {{ $labels.subject }} has dead letters."
          runbook: docs/operate/runbooks.md#dead-letters-and-poison-events

      - alert: PostriderOverdueJobs
        expr: job:postrider_problem:exceeded{code="jobs_overdue"}
        for: 5m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Attempts of the {{ $labels.subject }} have passed their deadline."
          description: >-
            No process has recorded their timeout. Start a worker or a relay, and see `postrider worker list`.

      - alert: PostriderInboxDeadLetters
        expr: job:postrider_problem:exceeded{code="work_failing", check="inbox_failed"}
        for: 1m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}The {{ $labels.subject }} has given up received messages."
          description: >-
            Deploy a fixed handler, and then run `postrider inbox retry`, or `postrider inbox discard`.

      - alert: PostriderStuckSagas
        expr: job:postrider_problem:exceeded{code="saga_stuck"}
        for: 5m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Instances of the {{ $labels.subject }} are stuck."
          description: >-
            Run `postrider saga list --stuck`. `postrider saga show` ends with the remedy. If many sagas have
            timer_overdue, repair their worker or route instead.

      - alert: PostriderHeldEvents
        expr: job:postrider_problem:exceeded{code="events_held"}
        for: 1m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}Events match no subscriber and no route."
          description: >-
            `postrider check` names the types of the held events, and says how to deliver or drop them.

      - alert: PostriderRoutePaused
        expr: job:postrider_problem:exceeded{code=~"route_paused|schedule_paused"}
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}The {{ $labels.subject }} waits for somebody to resume it."
          runbook: docs/operate/runbooks.md#a-route-is-paused

      - alert: PostriderStuckWork
        expr: job:postrider_problem:exceeded{code=~"work_stuck|work_failing", check!="inbox_failed"}
        for: 1m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}{{ $labels.subject }} is stuck or has set items aside."
          description: >-
            `postrider status` names the work, its failure and the next command. The work continues when the cause is
            gone, but you must resume a failed replay.

      - alert: PostriderDatabaseBlocked
        expr: job:postrider_problem:exceeded{code=~"lock_wait|read_only|lease_far_ahead"}
        for: 2m
        annotations:
          summary: "{{ with $labels.store }}{{ . }}: {{ end }}The database holds work back ({{ $labels.code }})."
          description: >-
            A writer waits for a lock, the database is read-only, or its clock has gone back. `postrider check` says
            which, and what to do.

  # These are about the processes themselves, which the database cannot show.
  - name: postrider
    rules:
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
