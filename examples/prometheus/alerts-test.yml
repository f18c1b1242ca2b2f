# promtool test rules alerts-test.yml
rule_files: [alerts.yml]
tests:
  - name: a short restart is quiet, and a lost majority is not
    interval: 1m
    input_series:
      - {series: 'up{job="quorate", instance="n1"}', values: 1x10}
      - {series: 'up{job="quorate", instance="n2"}', values: 1 0 1 1 1 0x5}
      - {series: 'up{job="quorate", instance="n3"}', values: 1x7 0x2}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="QuorateNodeDown"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorateNodeDown"}', value: 2}
          - {labels: '{alertname="QuorateMajorityDown"}', value: 1}

  - name: a placement rule that stays unmet is reported
    interval: 1m
    input_series:
      - {series: 'quorate_raftstore_misplaced_groups{job="quorate", instance="n1"}', values: 2x65}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing", alertname="QuorateRegionsMisplaced"})
        eval_time: 30m
        exp_samples: []
      - expr: count(ALERTS{alertstate="firing", alertname="QuorateRegionsMisplaced"})
        eval_time: 62m
        exp_samples:
          - {labels: '{}', value: 1}

  - name: the judgement of health lasts when another node reports it
    interval: 1m
    input_series:
      - {series: 'quorate_server_cluster_health{job="quorate", instance="n1"}', values: 1x9 stale}
      - {series: 'quorate_server_cluster_health{job="quorate", instance="n2"}', values: _x10 1x55}
      - {series: 'quorate_server_cluster_spare_nodes_count{job="quorate", instance="n2"}', values: 0x65}
      - {series: 'quorate_server_cluster_critical_zones_count{job="quorate", instance="n2"}', values: 1x65}
      - {series: 'quorate_raftstore_members_count{job="quorate", instance="n2"}', values: 1x20 3x45}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="warning"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="QuorateClusterDegraded"}', value: 1}
      - expr: count(ALERTS{alertstate="firing", alertname=~"QuorateNoSpareNode|QuorateZoneCritical"})
        eval_time: 62m
        exp_samples:
          - {labels: '{}', value: 2}

  - name: a disk with a tenth left
    interval: 1m
    input_series:
      - {series: 'quorate_server_disk_free_bytes{job="quorate", instance="n1"}', values: 10x15}
      - {series: 'quorate_server_disk_size_bytes{job="quorate", instance="n1"}', values: 100x15}
    alert_rule_test:
      - eval_time: 12m
        alertname: QuorateDiskLow
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: n1}
            exp_annotations:
              summary: n1 has 10% of its disk left
              description: Add space or nodes. Delete nothing in the data directory.

  - name: hourly backups that stop succeeding
    interval: 1m
    input_series:
      - {series: 'quorate_server_backup_age_seconds{job="quorate", instance="n1"}', values: 0+60x140}
      - {series: 'quorate_server_backup_interval_seconds{job="quorate", instance="n1"}', values: 3600x140}
    alert_rule_test:
      - eval_time: 125m
        alertname: QuorateBackupOverdue
      - eval_time: 127m
        alertname: QuorateBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate}
            exp_annotations:
              summary: A restore would lose the commits of the last 2h 7m 0s
              description: The nodes' logs have the reason.

  - name: full backups that fail beside good incremental ones
    interval: 1m
    input_series:
      - {series: 'quorate_server_backup_failures_total{job="quorate", instance="n1"}', values: 0+1x40}
    alert_rule_test:
      - eval_time: 20m
        alertname: QuorateBackupFailing
      - eval_time: 40m
        alertname: QuorateBackupFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate}
            exp_annotations:
              summary: A part of the backup schedule keeps failing
              description: The nodes' logs have the reason.

  - name: a broken link, a stall that ends its node, and a certificate that runs out
    interval: 1m
    input_series:
      - {series: 'up{job="quorate"}', values: 1x30}
      - {series: 'quorate_raftstore_broken_links_count{instance="n1"}', values: 0 1 0 1x6}
      - {series: 'quorate_raftstore_disk_stalled{instance="n2"}', values: 0 0 0 1 stale}
      - {series: 'quorate_server_certificate_remaining_seconds{instance="n3"}', values: 300-60x9}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="QuorateCertificateExpiring"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="QuorateLinkBroken"}', value: 1}
          - {labels: '{alertname="QuorateDiskStalled"}', value: 1}
          - {labels: '{alertname="QuorateCertificateExpired"}', value: 1}

  - name: a slot with a short keep time falls behind, and is lost
    interval: 1m
    input_series:
      - {series: 'up{job="quorate"}', values: 1x30}
      - {series: 'quorate_sql_replication_slot_lag_seconds{job="quorate"}', values: 0+60x19 0x3}
      - {series: 'quorate_sql_replication_slot_keep_time_used_percent{job="quorate"}', values: 0+5x19 0x3}
      - {series: 'quorate_sql_replication_slots_lost{job="quorate"}', values: 0x19 1x3}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="QuorateReplicationSlotBehind"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples:
          - {labels: '{alertname="QuorateReplicationSlotLost"}', value: 1}

  - name: a subscription stops at a conflict
    interval: 1m
    input_series:
      - {series: 'up{job="quorate"}', values: 1x30}
      - {series: 'quorate_sql_subscription_lag_seconds{job="quorate"}', values: 0+60x15}
      - {series: 'quorate_sql_subscriptions_failing{job="quorate"}', values: 1x15}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="QuorateSubscriptionBehind"}', value: 1}
          - {labels: '{alertname="QuorateSubscriptionFailing"}', value: 1}

  - name: a standby has no lag but misses a table
    interval: 1m
    input_series:
      - {series: 'up{job="quorate"}', values: 1x30}
      - {series: 'quorate_sql_subscription_lag_seconds{job="quorate"}', values: 0x15}
      - {series: 'quorate_sql_subscriptions_incomplete{job="quorate"}', values: 1x15}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="QuorateSubscriptionIncomplete"}', value: 1}

  - name: a node that is not ready counts unless it drains
    interval: 1m
    input_series:
      - {series: 'up{job="quorate"}', values: 1x10}
      - {series: 'quorate_server_ready{job="quorate", instance="n1"}', values: 1x10}
      - {series: 'quorate_server_ready{job="quorate", instance="n2"}', values: 0x10}
      - {series: 'quorate_server_ready{job="quorate", instance="n3"}', values: 0x10}
      - {series: 'quorate_server_draining{job="quorate", instance="n3"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="QuorateNodeNotReady", instance="n2"}', value: 1}

  - name: nodes that keep crashing before they are ready
    interval: 1m
    input_series:
      - {series: 'up{job="quorate", instance="n1"}', values: 1 0 1 0 1}
      - {series: 'quorate_server_ready{job="quorate", instance="n1"}', values: 0 stale 0 stale 0}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="QuorateNoNodeReady"}', value: 1}

  - name: the first upgraded node catches up while nodes without the gauge serve
    interval: 1m
    input_series:
      - {series: 'up{job="quorate", instance="n1"}', values: 1x4}
      - {series: 'up{job="quorate", instance="n2"}', values: 1x4}
      - {series: 'up{job="quorate", instance="n3"}', values: 1x4}
      - {series: 'quorate_server_ready{job="quorate", instance="n3"}', values: 0x4}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
