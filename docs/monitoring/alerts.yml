# Scrape each cluster as one job whose name starts with "meridian".
# Runbook links are relative to the release archive: prefix them with the URL of your copy.
groups:
  - name: meridian
    rules:
      - alert: MeridianNodeDown
        expr: up{job=~"meridian.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot scrape the node
          runbook_url: docs/operate/alerts.md#meridiannodedown
      - alert: MeridianNodeUnhealthy
        expr: meridian_healthy == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The node cannot serve clients
          runbook_url: docs/operate/alerts.md#meridiannodeunhealthy
      - alert: MeridianShardWithoutLeader
        # A leader that is not scraped, or runs an earlier release, still advances the closed timestamp.
        expr: max by (job, shard) (meridian_shard_leader) == 0 unless min by (job, shard) (meridian_closed_timestamp_lag_seconds) < 15
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A shard has no leader
          runbook_url: docs/operate/alerts.md#meridianshardwithoutleader
      - alert: MeridianShardStalled
        expr: meridian_closed_timestamp_lag_seconds > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A replica's closed timestamp is over 30 seconds old
          runbook_url: docs/operate/alerts.md#meridianshardstalled
      - alert: MeridianReplicaLagging
        expr: meridian_replica_lag_entries > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A replica is over 10,000 entries behind
          runbook_url: docs/operate/alerts.md#meridianreplicalagging
      - alert: MeridianPeerUnreachable
        expr: meridian_peer_connected == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node has no connection to a server
          runbook_url: docs/operate/alerts.md#meridianpeerunreachable
      - alert: MeridianFrequentElections
        expr: sum by (job) (increase(meridian_elections_total[10m])) > 5 * sum by (job) (meridian_shard_leader)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Leaders changed over five times per shard in ten minutes
          runbook_url: docs/operate/alerts.md#meridianfrequentelections
      - alert: MeridianSlowCommits
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(meridian_commit_duration_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Over 1% of commits take more than a second
          runbook_url: docs/operate/alerts.md#meridianslowcommits
      - alert: MeridianManyAborts
        expr: sum by (job) (rate(meridian_aborts_total[5m])) > 1 + 0.25 * sum by (job) (rate(meridian_commit_duration_seconds_count[5m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Over a quarter of commit attempts abort
          runbook_url: docs/operate/alerts.md#meridianmanyaborts
      - alert: MeridianUnknownOutcomes
        expr: increase(meridian_unknown_outcomes_total[10m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Commits timed out with an unknown outcome
          runbook_url: docs/operate/alerts.md#meridianunknownoutcomes
      - alert: MeridianSlowDisk
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(meridian_log_sync_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Over 1% of log syncs take more than 100 ms
          runbook_url: docs/operate/alerts.md#meridianslowdisk
      - alert: MeridianDiskFilling
        expr: predict_linear(meridian_disk_free_bytes[1h], 6 * 3600) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The disk will be full within six hours at this rate
          runbook_url: docs/operate/alerts.md#meridiandiskfilling
      - alert: MeridianDiskFull
        expr: meridian_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk is full
          runbook_url: docs/operate/alerts.md#meridiandiskfull
      - alert: MeridianDataDamaged
        expr: increase(meridian_damaged_versions_met_total[1h]) > 0 or meridian_log_damages_found_total > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The server found damaged data
          runbook_url: docs/operate/alerts.md#meridiandatadamaged
      - alert: MeridianClockOffset
        expr: abs(meridian_peer_clock_offset_seconds) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Two clocks differ by over 100 ms
          runbook_url: docs/operate/alerts.md#meridianclockoffset
      - alert: MeridianLongPauses
        expr: sum by (job, instance) (rate(meridian_gc_pause_seconds_total[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Garbage collection pauses take over 10% of the time
          runbook_url: docs/operate/alerts.md#meridianlongpauses
      - alert: MeridianCertificateExpiring
        expr: meridian_certificate_expires_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A certificate expires within 14 days
          runbook_url: docs/operate/alerts.md#meridiancertificateexpiring
      - alert: MeridianFeedLagging
        expr: max by (job, feed) (meridian_feed_lag_seconds / meridian_feed_keep_seconds) > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A change feed has used over half of its retention
          runbook_url: docs/operate/alerts.md#meridianfeedlagging
      - alert: MeridianHistoryRetained
        expr: max by (job) (meridian_protected_history_seconds) > 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Feeds hold back garbage collection by over an hour
          runbook_url: docs/operate/alerts.md#meridianhistoryretained
      - alert: MeridianTaskFailing
        expr: meridian_tasks_failing > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A background task keeps failing
          runbook_url: docs/operate/alerts.md#meridiantaskfailing
      - alert: MeridianLeaderlessOff
        expr: sum by (job, reason) (avg_over_time(meridian_leaderless_off_shards[5m])) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Shards with the leaderless policy need their leader: {{ $labels.reason }}"
          runbook_url: docs/operate/alerts.md#meridianleaderlessoff
      - alert: MeridianGatewayDown
        expr: meridian_gateway_running == 0 or increase(meridian_gateway_restarts_total[10m]) > 3
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The node's gateway is down or keeps restarting
          runbook_url: docs/operate/alerts.md#meridiangatewaydown
      - alert: MeridianBackupStale
        expr: time() - max by (job) (max_over_time(meridian_backup_restorable_timestamp_seconds[7d])) > 900
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No backup has the writes of the last 15 minutes
          runbook_url: docs/operate/alerts.md#meridianbackupstale
      - alert: MeridianBackupTaskFailing
        expr: max by (job, feed) (meridian_backup_task_failing) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The backup service fails to take, verify or prune backups
          runbook_url: docs/operate/alerts.md#meridianbackuptaskfailing
      - alert: MeridianFederationEvidence
        expr: meridian_federation_evidence > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A server of the federation has signed conflicting blocks
          runbook_url: docs/operate/alerts.md#meridianfederationevidence
      - alert: MeridianFederationMemberRestricted
        expr: max_over_time(meridian_federation_restricted_shards[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member's locks keep obstructing the others
          runbook_url: docs/operate/alerts.md#meridianfederationmemberrestricted
      - alert: MeridianFederationSlowLocks
        expr: avg_over_time(meridian_federation_slow_lock_seconds[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member's transactions stay undecided for seconds
          runbook_url: docs/operate/alerts.md#meridianfederationslowlocks
      - alert: MeridianFederationViewChanges
        expr: changes(meridian_federation_view[10m]) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A federated shard keeps changing its leader
          runbook_url: docs/operate/alerts.md#meridianfederationviewchanges
      - alert: MeridianFederationQuota
        expr: meridian_federation_quota_used_ratio > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A member has used most of its daily quota
          runbook_url: docs/operate/alerts.md#meridianfederationquota
      - alert: MeridianFederationWrongShares
        expr: increase(meridian_federation_wrong_shares_total[1h]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A peer sends wrong shares of the archive
          runbook_url: docs/operate/alerts.md#meridianfederationwrongshares
