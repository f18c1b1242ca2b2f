# Alert rules for a cluster that Prometheus scrapes every 10 s as the job "quorate". Adjust the thresholds to your load.
groups:
  - name: quorate-availability
    rules:
      - alert: QuorateNodeDown
        expr: up{job="quorate"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Restart it. After ten minutes its replicas are rebuilt on other nodes."
      - alert: QuorateMajorityDown
        expr: avg by (job) (up{job="quorate"}) <= 0.5 or min by (job) (quorate_raftstore_missing_members_count / quorate_raftstore_members_count) >= 0.5
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Half of the nodes or more do not answer"
          description: "Restart them with their data."
      # A deleted or unscheduled pod is no target, so it has no series "up".
      - alert: QuorateMembersMissing
        expr: min by (job) (quorate_raftstore_missing_members_count) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The cluster misses {{ $value }} of its members"
          description: "quorate status names them. Restart, reconnect or decommission them."
      - alert: QuorateNoTargets
        expr: absent(up{job="quorate"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no node to scrape"
          description: "Check that the nodes exist, and that service discovery lists them under this job."
      - alert: QuorateNodeNotReady
        expr: quorate_server_ready == 0 unless quorate_server_draining == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs but is not ready"
          description: "Its /health/ready gives the reason."
      # This also holds between the crashes of restarting nodes. A node of release 0.4.0 lacks the gauge, and counts as ready.
      - alert: QuorateNoNodeReady
        expr: count by (job) (up{job="quorate"}) unless count by (job) (up{job="quorate"} == 1 unless on (job, instance) quorate_server_ready == 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node is ready for clients"
          description: "/health/ready of each node gives the reason. This is expected while a whole cluster is restored."
      - alert: QuorateRegionsUnavailable
        expr: quorate_raftstore_unavailable_groups > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees no leader for {{ $value }} regions"
          description: "Run quorate status on another node to tell an outage from a node that is cut off."
      - alert: QuorateRegionsUnderReplicated
        expr: sum by (job) (quorate_raftstore_under_replicated_groups) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} regions are under-replicated"
          description: "Stop no further node until quorate status --check succeeds."
      - alert: QuorateRegionsMisplaced
        expr: sum by (job) (quorate_raftstore_misplaced_groups) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} regions do not meet their placement rule"
          description: "The placement view names their tables. The cluster may have too few nodes for the rule."
      # The next three follow the judgement of `quorate status`, which one node reports.
      - alert: QuorateClusterDegraded
        expr: max by (job) (quorate_server_cluster_health) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The cluster is not healthy"
          description: "quorate status says why."
      - alert: QuorateNoSpareNode
        expr: min by (job) (quorate_server_cluster_spare_nodes_count) == 0 and max by (job) (quorate_raftstore_members_count) >= 3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The loss of one more node can stop regions"
          description: "quorate status names the nodes that must keep running."
      # Leave this out if the nodes are in two zones, or data stays in one zone, on purpose.
      - alert: QuorateZoneCritical
        expr: max by (job) (quorate_server_cluster_critical_zones_count) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The loss of one zone can stop regions"
          description: "quorate status names the zone. Spread the nodes over three zones or more."
      - alert: QuorateLinkBroken
        expr: quorate_raftstore_broken_links_count > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not connected with {{ $value }} running nodes"
          description: "quorate status names the links. Stop no other node until they are repaired."
      - alert: QuorateNodePausing
        expr: quorate_raftstore_pausing == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps pausing"
          description: "Check its CPU limit, swapping and garbage collection."
      # Leave out the nodes that are in a distant zone on purpose.
      - alert: QuorateLinksSlow
        expr: quorate_raftstore_majority_round_trip_micros / 1e6 > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} needs {{ $value | humanizeDuration }} to reach a majority"
          description: "The console shows the round trip of each link."
      - alert: QuorateCertificateExpiring
        expr: (quorate_server_certificate_remaining_seconds > 0) < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Renew it with quorate cert. No restart is needed."
      - alert: QuorateCertificateExpired
        expr: quorate_server_certificate_remaining_seconds <= 0
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.instance }} has expired"
          description: "Nodes and verifying clients cannot open new connections to it. Renew it with quorate cert."
      - alert: QuorateNodeRestarting
        expr: changes(process_start_time_seconds{job="quorate"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps restarting"
          description: "Its log has the reason."
      - alert: QuorateNodeLeftDrained
        expr: quorate_server_draining == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has taken no clients for 30 minutes"
          description: "Restart it, or run quorate drain --cancel."
      - alert: QuorateClockOffset
        expr: abs(quorate_tso_clock_offset_millis) > 500
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is off by {{ $value }} ms"
          description: "Check NTP."
      # The nodes cannot notice an error that all their clocks share.
      - alert: QuorateClockWrong
        expr: abs(quorate_tso_wall_time_millis / 1000 - timestamp(quorate_tso_wall_time_millis)) > 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clocks of {{ $labels.instance }} and Prometheus differ by {{ $value | humanizeDuration }}"
          description: "Check NTP on both."
      - alert: QuorateOracleOffset
        expr: max by (job) (abs(quorate_tso_oracle_offset_millis)) / 1000 > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The timestamp oracle's time is off by {{ $value | humanizeDuration }}"
          description: "Reads and restores as of a wall time are refused. Check NTP, and see Clocks in the manual."

  - name: quorate-storage
    rules:
      - alert: QuorateDiskLow
        expr: quorate_server_disk_free_bytes / quorate_server_disk_size_bytes < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          description: "Add space or nodes. Delete nothing in the data directory."
      - alert: QuorateDiskFull
        expr: quorate_raftstore_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} takes no new data"
          description: "Add space, or drop or truncate tables."
      - alert: QuorateDiskSlow
        expr: quorate_raftstore_disk_slow == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is slow"
          description: "Check the volume for throttling. Commits are slow if most disks are."
      # The node may exit 15 s after it reports this, so one scrape is enough.
      - alert: QuorateDiskStalled
        expr: max_over_time(quorate_raftstore_disk_stalled[10m]) == 1
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has stalled"
          description: "Check or replace the disk before you restart the node."
      - alert: QuorateLogCorrupt
        expr: quorate_raftstore_quarantined_groups > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has replicas with a corrupt log"
          description: "Check its disk, and keep the other nodes up."
      - alert: QuorateReplicasDiffer
        expr: increase(quorate_region_replica_mismatches_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} found replicas with different data"
          description: "The cluster events name the region. Run ADMIN CHECK REPLICAS, and check the bad node's disk and memory."
      - alert: QuorateWriteStalls
        expr: increase(quorate_region_write_stalls_total[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Compaction on {{ $labels.instance }} does not keep up"
          description: "Write less, or use a faster disk."
      - alert: QuorateSlowSyncs
        expr: histogram_quantile(0.99, rate(quorate_raftstore_fsync_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 of log syncs on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: "Commits wait for this disk."
      - alert: QuorateBackupOverdue
        expr: min by (job) (quorate_server_backup_age_seconds) > 2 * max by (job) (quorate_server_backup_interval_seconds)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A restore would lose the commits of the last {{ $value | humanizeDuration }}"
          description: "The nodes' logs have the reason."
      # Incremental backups go on while full backups, merges or deletions fail.
      - alert: QuorateBackupFailing
        expr: sum by (job) (increase(quorate_server_backup_failures_total[15m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "A part of the backup schedule keeps failing"
          description: "The nodes' logs have the reason."
      # For a daily schedule. Without a schedule it stays quiet.
      - alert: QuorateBackupOld
        expr: min by (job) (quorate_server_backup_age_seconds) > 26 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The last good backup is {{ $value | humanizeDuration }} old"
          description: "The nodes' logs have the reason."

  - name: quorate-sql
    rules:
      - alert: QuorateCommitsUnknown
        expr: increase(quorate_txn_unknown_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Commits on {{ $labels.instance }} ended with an unknown outcome"
          description: "Their clients got 08007, and must check before they retry."
      - alert: QuorateLongTransaction
        expr: quorate_txn_oldest_hold_seconds > 6 * 3600
        labels: {severity: warning}
        annotations:
          summary: "A transaction on {{ $labels.instance }} has held back garbage collection for {{ $value | humanizeDuration }}"
          description: "Old row versions accumulate. Look for the earliest xact_start in pg_stat_activity, and at SHOW JOBS."
      - alert: QuorateGarbageCollectionBehind
        expr: quorate_region_sweep_lag_seconds > 1800
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value | humanizeDuration }} behind in deleting old row versions"
          description: "They take disk space and slow scans. Check the node's CPU and disk, or add nodes."
      - alert: QuorateStatementErrors
        expr: sum by (job) (rate(quorate_sql_statement_errors_total[5m])) > 1 + 0.05 * sum by (job) (rate(quorate_sql_statement_seconds_count[5m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 5 % of statements fail"
          description: "Sort the statements in the console by errors."
      - alert: QuorateSlowStatements
        expr: histogram_quantile(0.99, sum by (job, le) (rate(quorate_sql_statement_seconds_bucket[5m]))) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The p99 of statements is {{ $value | humanizeDuration }}"
          description: "Look at the statements and lock waits in the console."
      - alert: QuorateReplicationSlotBehind
        expr: max by (job) (quorate_sql_replication_slot_lag_seconds) > 3600 or (max by (job) (quorate_sql_replication_slot_lag_seconds) and max by (job) (quorate_sql_replication_slot_keep_time_used_percent) > 50)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A replication slot has not confirmed a change for {{ $value | humanizeDuration }}"
          description: "It holds back garbage collection, and is lost if a disk runs short or it passes its max_slot_keep_time. Start its consumer, or drop it."
      - alert: QuorateReplicationSlotLost
        expr: max by (job) (quorate_sql_replication_slots_lost) > 0
        labels: {severity: critical}
        annotations:
          summary: "A replication slot is lost"
          description: "pg_replication_slots names it. Drop it, create it again, and copy the tables anew."
      - alert: QuorateSubscriptionBehind
        expr: max by (job) (quorate_sql_subscription_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A subscription is {{ $value | humanizeDuration }} behind its publisher"
          description: "The publisher keeps its log meanwhile. This is expected during a long initial copy."
      - alert: QuorateSubscriptionFailing
        expr: max by (job) (quorate_sql_subscriptions_failing) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "An error has stopped a subscription"
          description: "The log and the view of subscriptions have the error. Remove its cause, or skip the transaction."
      - alert: QuorateSubscriptionIncomplete
        expr: max by (job) (quorate_sql_subscriptions_incomplete) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A subscription or standby does not follow a table or a schema change"
          description: "The view of subscriptions names it. Make the same change here, then refresh the subscription or repeat quorate standby create."
