# Unit tests of the alerts, for "promtool test rules". Samples are a minute apart. Each check lists all firing alerts,
# so it also shows that the others are silent.
rule_files: [../../../../deploy/helm/paxtor/files/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: No quorum fires once, and not during an election
    interval: 1m
    input_series:
      - series: paxtor_quorum_available{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 1 0 1 1 0x5 1x5
      - series: paxtor_quorum_available{paxtor_cluster_name="c", paxtor_node_name="n2"}
        values: 1 0 1 1 0x5 1x5
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorNoQuorum", paxtor_cluster_name="c"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: []

  - name: A healthy cluster of the same name in another namespace hides nothing
    interval: 1m
    input_series:
      - series: paxtor_quorum_available{namespace="a", paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 0x5
      - series: paxtor_quorum_available{namespace="b", paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 1x5
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorNoQuorum", namespace="a", paxtor_cluster_name="c"}' }

  - name: One node without a quorum is partitioned, unless it has only just started
    interval: 1m
    input_series:
      - series: paxtor_quorum_available{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 1x9
      - series: paxtor_quorum_available{paxtor_cluster_name="c", paxtor_node_name="n2"}
        values: 0 1 1 0x6
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorNodePartitioned", paxtor_cluster_name="c", paxtor_node_name="n2"}' }

  - name: All voters are down only when the last one is, and for longer than a lookback
    interval: 1m
    input_series:
      - series: paxtor_quorum_term{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 2x2 stale
      - series: paxtor_quorum_term{paxtor_cluster_name="c", paxtor_node_name="n2"}
        values: 2x9 stale _x60 2x5
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorAllVotersDown", paxtor_cluster_name="c"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorAllVotersDown", paxtor_cluster_name="c"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 73m
        exp_samples: []

  - name: One of three voters is down, first for a restart and then for long
    interval: 1m
    input_series:
      - series: paxtor_quorum_leader{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 1x20
      - series: paxtor_quorum_voters_down{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 0 1 1 0 1x9 0x6
      - series: paxtor_quorum_spare{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 1 0 0 1 0x9 1x6
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorVoterDown", paxtor_cluster_name="c"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorVoterDown", paxtor_cluster_name="c"}' }
          - { value: 1, labels: '{alertname="PaxtorNoFaultTolerance", paxtor_cluster_name="c"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []

  - name: One of five voters is down, across a change of the leader
    interval: 1m
    input_series:
      - series: paxtor_quorum_leader{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 1 1 0x7
      - series: paxtor_quorum_voters_down{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 1 1 stale
      - series: paxtor_quorum_spare{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 1 1 stale
      - series: paxtor_quorum_leader{paxtor_cluster_name="c", paxtor_node_name="n2"}
        values: 0 0 1x7
      - series: paxtor_quorum_voters_down{paxtor_cluster_name="c", paxtor_node_name="n2"}
        values: _ _ 1x7
      - series: paxtor_quorum_spare{paxtor_cluster_name="c", paxtor_node_name="n2"}
        values: _ _ 1x7
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorVoterDown", paxtor_cluster_name="c"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorVoterDown", paxtor_cluster_name="c"}' }

  - name: The values that a former leader still exports do not count
    interval: 1m
    input_series:
      - series: paxtor_quorum_leader{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 0x9
      - series: paxtor_quorum_voters_down{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 1x9
      - series: paxtor_quorum_spare{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 0x9
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: Three elections are a rolling update, and four are too many
    interval: 1m
    input_series:
      - series: paxtor_quorum_term{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 7x10 8 9 10x12 11 12 13 14x12
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorFrequentElections", paxtor_cluster_name="c"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: []

  - name: LimitsReached fires at the first event, and not for a new series of 0
    interval: 1m
    input_series:
      - series: paxtor_quorum_refusals_total{instance="a"}
        values: 0x14 1x20
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorLimitsReached", instance="a"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: []

  - name: LimitsReached fires for an event before the first scrape, and not again after a gap or a restart
    interval: 1m
    input_series:
      - series: paxtor_quorum_refusals_total{instance="a"}
        values: _ _ 1x17 stale _x19 1x9 0x9
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorLimitsReached", instance="a"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 41m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 52m
        exp_samples: []

  - name: SessionLost fires at the first event, and not for a new series of 0
    interval: 1m
    input_series:
      - series: paxtor_session_lost_total{instance="a"}
        values: 0x14 1x20
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorSessionLost", instance="a"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples: []

  - name: SessionLost fires for an event before the first scrape, and not again after a gap or a restart
    interval: 1m
    input_series:
      - series: paxtor_session_lost_total{instance="a"}
        values: _ _ 1x17 stale _x19 1x9 0x9
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorSessionLost", instance="a"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 41m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 52m
        exp_samples: []

  - name: RunGivenUp fires at the first event, and not for a new series of 0
    interval: 1m
    input_series:
      - series: paxtor_singleton_retries_exhausted_total{instance="a", paxtor_singleton_key="job"}
        values: 0x14 1x20
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorRunGivenUp", paxtor_singleton_key="job"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 27m
        exp_samples: []

  - name: RunGivenUp fires for an event before the first scrape, and not again after a gap or a restart
    interval: 1m
    input_series:
      - series: paxtor_singleton_retries_exhausted_total{instance="a", paxtor_singleton_key="job"}
        values: _ _ 1x17 stale _x19 1x9 0x9
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorRunGivenUp", paxtor_singleton_key="job"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 41m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 52m
        exp_samples: []

  - name: A certificate expires
    interval: 1m
    input_series:
      - series: paxtor_certificate_remaining_days{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 15 14 13 90
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorCertificateExpires", paxtor_cluster_name="c", paxtor_node_name="n1"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []

  - name: Handshakes fail often, and not just now and then
    interval: 1m
    input_series:
      - series: paxtor_transport_handshake_failures_total{instance="a"}
        values: 0+1x9 15+5x9
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorHandshakesFail", instance="a"}' }

  - name: A disk is slow from its first sync on, while another is fast and a third is idle
    interval: 1m
    input_series:
      - series: paxtor_quorum_sync_duration_seconds_bucket{instance="slow", le="0.05"}
        values: _ _ 9+90x20
      - series: paxtor_quorum_sync_duration_seconds_bucket{instance="slow", le="0.1"}
        values: _ _ 10+100x20
      - series: paxtor_quorum_sync_duration_seconds_bucket{instance="slow", le="+Inf"}
        values: _ _ 10+100x20
      - series: paxtor_quorum_sync_duration_seconds_bucket{instance="fast", le="0.05"}
        values: 0+999x22
      - series: paxtor_quorum_sync_duration_seconds_bucket{instance="fast", le="0.1"}
        values: 0+1000x22
      - series: paxtor_quorum_sync_duration_seconds_bucket{instance="fast", le="+Inf"}
        values: 0+1000x22
      - series: paxtor_quorum_sync_duration_seconds_bucket{instance="idle", le="0.05"}
        values: 0x22
      - series: paxtor_quorum_sync_duration_seconds_bucket{instance="idle", le="0.1"}
        values: 5x22
      - series: paxtor_quorum_sync_duration_seconds_bucket{instance="idle", le="+Inf"}
        values: 5x22
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorSlowDisk", instance="slow"}' }

  - name: Disk space stays low
    interval: 1m
    input_series:
      - series: paxtor_quorum_disk_free_bytes{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 2e9 9e8 2e9 9e8x3
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorLowDiskSpace", paxtor_cluster_name="c", paxtor_node_name="n1"}' }

  - name: The store stays too large for the memory of one voter
    interval: 1m
    input_series:
      - series: paxtor_quorum_memory_low{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 0 1 0 1x3
      - series: paxtor_quorum_memory_low{paxtor_cluster_name="c", paxtor_node_name="n2"}
        values: 0x6
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorLowMemory", paxtor_cluster_name="c", paxtor_node_name="n1"}' }

  - name: The faults of a singleton add up over the nodes, and three are too few
    interval: 1m
    input_series:
      - series: paxtor_singleton_faults_total{instance="a", paxtor_singleton_key="job"}
        values: 0x11 1 2x20
      - series: paxtor_singleton_faults_total{instance="b", paxtor_singleton_key="job"}
        values: 0x13 1 1 2x17
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorSingletonFails", paxtor_singleton_key="job"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  - name: A run is late until its new owner completes it
    interval: 1m
    input_series:
      - series: paxtor_singleton_due_seconds{instance="a", paxtor_singleton_key="job"}
        values: 60x70
      - series: paxtor_singleton_due_seconds{instance="b", paxtor_singleton_key="job"}
        values: _x65 86400x5
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 62m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorRunLate", paxtor_singleton_key="job"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 66m
        exp_samples: []

  - name: A queue that two nodes report is late, and later gives up a job
    interval: 1m
    input_series:
      - series: paxtor_queue_oldest_age_seconds{instance="a", paxtor_queue_name="q"}
        values: 3590 3650+60x5 0x10
      - series: paxtor_queue_oldest_age_seconds{instance="b", paxtor_queue_name="q"}
        values: 3590 3650+60x5 0x10
      - series: paxtor_queue_retries_exhausted_total{instance="a", paxtor_queue_name="q"}
        values: 0x7 1x15
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorQueueLate", paxtor_queue_name="q"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorQueuedJobGivenUp", paxtor_queue_name="q"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: A queue is full now and then
    interval: 1m
    input_series:
      - series: paxtor_queue_full{paxtor_queue_name="q"}
        values: 0 0 1 0 0 1 0x10
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorQueueFull", paxtor_queue_name="q"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []

  - name: Queues without workers fire if they have work, and not during a restart
    interval: 1m
    input_series:
      - series: paxtor_queue_nodes{paxtor_queue_name="waiting"}
        values: 1 0 0 1 0x8
      - series: paxtor_queue_oldest_age_seconds{paxtor_queue_name="waiting"}
        values: 1+60x12
      - series: paxtor_queue_nodes{paxtor_queue_name="orphaned"}
        values: 1x3 0x8
      - series: paxtor_queue_jobs{paxtor_queue_name="orphaned", paxtor_queue_state="running"}
        values: 1x12
      - series: paxtor_queue_nodes{paxtor_queue_name="idle"}
        values: 0x12
      - series: paxtor_queue_oldest_age_seconds{paxtor_queue_name="idle"}
        values: 0x12
      - series: paxtor_queue_jobs{paxtor_queue_name="idle", paxtor_queue_state="scheduled"}
        values: 5x12
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorQueueWithoutWorkers", paxtor_queue_name="waiting"}' }
          - { value: 1, labels: '{alertname="PaxtorQueueWithoutWorkers", paxtor_queue_name="orphaned"}' }

  - name: A recurring job fires until it completes, but not if an early retry does
    interval: 1m
    input_series:
      - series: paxtor_queue_failing{paxtor_queue_name="q"}
        values: 0 1x3 0 1x20 0x2
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorRecurringJobFails", paxtor_queue_name="q"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 28m
        exp_samples: []

  - name: A permanent actor keeps failing
    interval: 1m
    input_series:
      - series: paxtor_name_failing{paxtor_cluster_name="c", paxtor_node_name="n1"}
        values: 0 1 0 1x3
      - series: paxtor_name_failing{paxtor_cluster_name="c", paxtor_node_name="n2"}
        values: 0x6
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorPermanentActorFails", paxtor_cluster_name="c"}' }

  - name: A method of an actor fires after five minutes, until it returns
    interval: 1m
    input_series:
      - series: paxtor_process_slow_method_age_seconds{paxtor_node_name="n1", paxtor_process_method="cart.PayAsync"}
        values: 30+60x6 stale
    promql_expr_test:
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: sum without (alertstate, severity, paxtor_node_name) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { value: 1, labels: '{alertname="PaxtorSlowMethod", paxtor_process_method="cart.PayAsync"}' }
      - expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []
