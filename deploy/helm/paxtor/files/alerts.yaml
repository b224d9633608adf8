# Prometheus alerting rules for Paxtor's voters and applications. See docs/monitoring.md.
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

      # Without a voter, nobody may be left to report a missing quorum. Only voters have a term.
      - alert: PaxtorAllVotersDown
        expr: |
          group by (namespace, paxtor_cluster_name) (last_over_time(paxtor_quorum_term[1d]))
            unless group by (namespace, paxtor_cluster_name) (paxtor_quorum_term)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No voter of cluster {{ $labels.paxtor_cluster_name }} reports metrics.
          runbook_url: docs/runbook.md#no-quorum

      - alert: PaxtorVoterDown
        expr: max by (namespace, paxtor_cluster_name, paxtor_voter_name) (paxtor_quorum_voter_healthy) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Voter {{ $labels.paxtor_voter_name }} of cluster {{ $labels.paxtor_cluster_name }} is down.
          runbook_url: docs/runbook.md#a-voter-is-down

      - alert: PaxtorNoFaultTolerance
        expr: min by (namespace, paxtor_cluster_name) (paxtor_quorum_spare) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: One more failure will make cluster {{ $labels.paxtor_cluster_name }} unavailable.
          runbook_url: docs/runbook.md#no-fault-tolerance-left

      - alert: PaxtorFrequentElections
        expr: max by (namespace, job) (increase(paxtor_quorum_leader_changes_total[10m])) > 3
        labels: { severity: warning }
        annotations:
          summary: The leader has changed more than three times in ten minutes.
          runbook_url: docs/runbook.md#frequent-elections

      - alert: PaxtorLimitsReached
        expr: increase(paxtor_quorum_refusals_total[5m]) > 0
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
        expr: increase(paxtor_session_lost_total[5m]) > 0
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
          summary: More than ten handshakes with {{ $labels.instance }} have failed in five minutes.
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

  - name: paxtor-applications
    rules:
      - alert: PaxtorSingletonFails
        expr: sum by (namespace, paxtor_singleton_key) (increase(paxtor_singleton_faults_total[10m])) > 3
        labels: { severity: warning }
        annotations:
          summary: Singleton {{ $labels.paxtor_singleton_key }} has failed more than three times in ten minutes.
          runbook_url: docs/runbook.md#a-singleton-fails

      - alert: PaxtorRunGivenUp
        expr: sum by (namespace, paxtor_singleton_key) (increase(paxtor_singleton_retries_exhausted_total[10m])) > 0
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

      - alert: PaxtorPermanentActorFails
        expr: max by (namespace, paxtor_cluster_name) (paxtor_name_failing) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A permanent actor of cluster {{ $labels.paxtor_cluster_name }} keeps failing to start.
          runbook_url: docs/runbook.md#a-permanent-actor-fails
