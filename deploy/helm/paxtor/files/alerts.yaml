# Prometheus alerting rules for Paxtor's voters and applications. See docs/deploy/monitoring.md.
# "namespace" separates clusters of the same name on Kubernetes; elsewhere the label is absent and has no effect.
groups:
  - name: paxtor-cluster
    rules:
      - alert: PaxtorNoQuorum
        expr: max by (namespace, paxtor_cluster_name) (paxtor_quorum_available) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: No node of cluster {{ $labels.paxtor_cluster_name }} reaches a quorum.
          runbook_url: docs/runbook.md#no-quorum

      # Without a voter, nobody may be left to report a missing quorum. Only nodes that can vote have a term.
      - alert: PaxtorAllVotersDown
        expr: |
          group by (namespace, paxtor_cluster_name) (last_over_time(paxtor_quorum_term[1d]))
            unless group by (namespace, paxtor_cluster_name) (paxtor_quorum_term)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No voter of cluster {{ $labels.paxtor_cluster_name }} reports metrics.
          runbook_url: docs/runbook.md#no-quorum

      # "and": OpenTelemetry before 1.15.1 keeps exporting the last value of a former leader, here and in the next rule.
      - alert: PaxtorVoterDown
        expr: max by (namespace, paxtor_cluster_name) (paxtor_quorum_voters_down and paxtor_quorum_leader == 1) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: A voter of cluster {{ $labels.paxtor_cluster_name }} does not answer the leader.
          runbook_url: docs/runbook.md#a-voter-is-down

      - alert: PaxtorNoFaultTolerance
        expr: min by (namespace, paxtor_cluster_name) (paxtor_quorum_spare and paxtor_quorum_leader == 1) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: One more failure will make cluster {{ $labels.paxtor_cluster_name }} unavailable.
          runbook_url: docs/runbook.md#no-fault-tolerance-left

      # The term, because a voter that restarts counts a leader change without any election.
      - alert: PaxtorFrequentElections
        expr: |
          max by (namespace, paxtor_cluster_name) (paxtor_quorum_term)
            - max by (namespace, paxtor_cluster_name) (paxtor_quorum_term offset 10m) > 3
        labels: { severity: warning }
        annotations:
          summary: Cluster {{ $labels.paxtor_cluster_name }} has had more than three elections in ten minutes.
          runbook_url: docs/runbook.md#frequent-elections

      # "unless" finds events before a process was first scraped, which "increase" does not count.
      - alert: PaxtorLimitsReached
        expr: |
          increase(paxtor_quorum_refusals_total[5m]) > 0
            or (paxtor_quorum_refusals_total > 0 unless last_over_time(paxtor_quorum_refusals_total[1h] offset 5m))
        labels: { severity: warning }
        annotations:
          summary: Voter {{ $labels.instance }} rejects requests because a limit is reached.
          runbook_url: docs/runbook.md#limits-reached

  - name: paxtor-nodes
    rules:
      # While no node has a quorum, PaxtorNoQuorum fires instead, once.
      - alert: PaxtorNodePartitioned
        expr: |
          paxtor_quorum_available == 0
            and on (namespace, paxtor_cluster_name) paxtor_quorum_available == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.paxtor_node_name }} reaches no quorum, although other nodes do.
          runbook_url: docs/runbook.md#a-node-is-partitioned

      - alert: PaxtorSessionLost
        expr: |
          increase(paxtor_session_lost_total[5m]) > 0
            or (paxtor_session_lost_total > 0 unless last_over_time(paxtor_session_lost_total[1h] offset 5m))
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has lost its session, and with it its locks and actors."
          runbook_url: docs/runbook.md#sessions-lost

      - alert: PaxtorCertificateExpires
        expr: paxtor_certificate_remaining_days < 14
        labels: { severity: warning }
        annotations:
          summary: The certificate of node {{ $labels.paxtor_node_name }} expires in less than 14 days.
          runbook_url: docs/runbook.md#a-certificate-expires

      - alert: PaxtorHandshakesFail
        expr: increase(paxtor_transport_handshake_failures_total[5m]) > 10
        labels: { severity: warning }
        annotations:
          summary: Handshakes with {{ $labels.instance }} keep failing.
          runbook_url: docs/runbook.md#failed-handshakes

      - alert: PaxtorSlowDisk
        expr: histogram_quantile(0.99, rate(paxtor_quorum_sync_duration_seconds_bucket[5m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The p99 of disk syncs on voter {{ $labels.instance }} is above 50 ms.
          runbook_url: docs/runbook.md#slow-disk

      - alert: PaxtorLowDiskSpace
        expr: paxtor_quorum_disk_free_bytes < 1e9
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Voter {{ $labels.paxtor_node_name }} has less than 1 GB of free disk space.
          runbook_url: docs/runbook.md#low-disk-space

      - alert: PaxtorLowMemory
        expr: paxtor_quorum_memory_low == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The store is about to fill the memory of voter {{ $labels.paxtor_node_name }}.
          runbook_url: docs/runbook.md#low-memory

  - name: paxtor-applications
    rules:
      # Not "> 3": "increase" extrapolates, so three faults count as slightly more.
      - alert: PaxtorSingletonFails
        expr: sum by (namespace, paxtor_singleton_key) (increase(paxtor_singleton_faults_total[10m])) >= 4
        labels: { severity: warning }
        annotations:
          summary: Singleton {{ $labels.paxtor_singleton_key }} has failed more than three times in ten minutes.
          runbook_url: docs/runbook.md#a-singleton-fails

      - alert: PaxtorSlowMethod
        expr: paxtor_process_slow_method_age_seconds > 300
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.paxtor_process_method }} has run on {{ $labels.paxtor_node_name }} for five minutes."
          runbook_url: docs/runbook.md#a-method-does-not-return

      - alert: PaxtorRunGivenUp
        expr: |
          sum by (namespace, paxtor_singleton_key) (
            increase(paxtor_singleton_retries_exhausted_total[10m]) > 0
              or (
                paxtor_singleton_retries_exhausted_total > 0
                  unless last_over_time(paxtor_singleton_retries_exhausted_total[1h] offset 10m)
              )
          )
        labels: { severity: warning }
        annotations:
          summary: A run of job {{ $labels.paxtor_singleton_key }} was given up at MaxRetries.
          runbook_url: docs/runbook.md#a-singleton-fails

      - alert: PaxtorRunLate
        expr: time() - max by (namespace, paxtor_singleton_key) (paxtor_singleton_due_seconds) > 3600
        labels: { severity: warning }
        annotations:
          summary: A run of job {{ $labels.paxtor_singleton_key }} has not completed an hour after its due time.
          runbook_url: docs/runbook.md#a-scheduled-run-is-late

      # Each host with a queue reports the whole queue. If no such host runs, the alerts of queues are silent.
      - alert: PaxtorQueueLate
        expr: max by (namespace, paxtor_queue_name) (paxtor_queue_oldest_age_seconds) > 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A due job of queue {{ $labels.paxtor_queue_name }} has waited for more than an hour.
          runbook_url: docs/runbook.md#queued-jobs-wait-or-fail

      - alert: PaxtorQueueFull
        # A queue that drains while it is flooded is full only in some samples.
        expr: max by (namespace, paxtor_queue_name) (max_over_time(paxtor_queue_full[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: Queue {{ $labels.paxtor_queue_name }} is full, and refuses new jobs.
          runbook_url: docs/runbook.md#a-queue-is-full

      - alert: PaxtorQueueWithoutWorkers
        expr: |
          max by (namespace, paxtor_queue_name) (paxtor_queue_nodes) == 0
            and on (namespace, paxtor_queue_name) (
              paxtor_queue_oldest_age_seconds > 0 or paxtor_queue_jobs{paxtor_queue_state="running"} > 0
            )
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Queue {{ $labels.paxtor_queue_name }} has due jobs, but no node has workers for it.
          runbook_url: docs/runbook.md#queued-jobs-wait-or-fail

      - alert: PaxtorRecurringJobFails
        expr: max by (namespace, paxtor_queue_name) (paxtor_queue_failing) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A recurring job of queue {{ $labels.paxtor_queue_name }} has failed, and not completed a run since.
          runbook_url: docs/runbook.md#queued-jobs-wait-or-fail

      - alert: PaxtorQueuedJobGivenUp
        expr: |
          sum by (namespace, paxtor_queue_name) (
            increase(paxtor_queue_retries_exhausted_total[10m]) > 0
              or (
                paxtor_queue_retries_exhausted_total > 0
                  unless last_over_time(paxtor_queue_retries_exhausted_total[1h] offset 10m)
              )
          )
        labels: { severity: warning }
        annotations:
          summary: A job of queue {{ $labels.paxtor_queue_name }} has failed, and is not retried.
          runbook_url: docs/runbook.md#queued-jobs-wait-or-fail

      - alert: PaxtorPermanentActorFails
        expr: max by (namespace, paxtor_cluster_name) (paxtor_name_failing) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A permanent actor of cluster {{ $labels.paxtor_cluster_name }} keeps failing to start.
          runbook_url: docs/runbook.md#a-permanent-actor-fails
