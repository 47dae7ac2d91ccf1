# Alerting rules for Prometheus. A test checks that every metric exists.
groups:
  - name: walrus
    rules:
      - alert: WalrusNodeDown
        expr: 'up{job="walrus"} == 0'
        for: 2m
        annotations:
          summary: '{{ $labels.instance }} cannot be scraped'
          description: 'Check that the process is running, and read the end of its log. Its supervisor should restart it.'
      - alert: WalrusNodeNotReady
        expr: 'walrus_node_ready == 0'
        for: 2m
        annotations:
          summary: '{{ $labels.instance }} is not ready'
          description: 'GET /readyz on that node returns the reason.'
      - alert: WalrusNodeSilent
        expr: 'max(walrus_cluster_nodes_silent) > 0'
        for: 2m
        annotations:
          summary: '{{ $value }} nodes are unreachable for their peers'
          description: '`walrus-cli cluster status` lists them. Restart them, or remove them with `walrus-cli node remove`.'
      - alert: WalrusPartitionsOffline
        expr: 'max(walrus_cluster_partitions_offline) > 0'
        for: 1m
        annotations:
          summary: '{{ $value }} partitions have no leader, and cannot be written or read'
          description: 'Too few of their replicas are reachable. Restart the nodes that `walrus-cli cluster status` lists as down.'
      - alert: WalrusNodeUnhealthy
        expr: 'max by (node_id, cause) (walrus_cluster_node_unhealthy{cause!="unreachable"}) > 0'
        for: 1m
        annotations:
          summary: 'Node {{ $labels.node_id }} is unhealthy: {{ $labels.cause }}'
          description: 'Check the disk or the network of that node. `walrus-cli cluster status` has the details.'
      - alert: WalrusCopiesMissing
        expr: 'sum(walrus_node_copies_lacking) > 0'
        for: 30m
        annotations:
          summary: '{{ $value }} segment replicas are missing'
          description: 'Repair is automatic, and `walrus-cli cluster status` shows its progress. If it stalls, check for a full disk.'
      - alert: WalrusCopiesDamaged
        expr: 'walrus_node_copies_damaged > 0'
        for: 10m
        annotations:
          summary: '{{ $labels.instance }} has {{ $value }} corrupt replicas'
          description: 'They are replaced automatically if another node has an intact replica. Check the disk (dmesg, SMART).'
      - alert: WalrusDiskNearlyFull
        expr: 'walrus_node_disk_free_bytes < 5e9'
        for: 5m
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk'
          description: 'Set retention limits, trim or delete topics, or add disk space before appends are rejected.'
      - alert: WalrusFlushesSlow
        expr: 'histogram_quantile(0.99, sum by (instance, le) (rate(walrus_storage_flush_duration_seconds_bucket[5m]))) > 0.2'
        for: 10m
        annotations:
          summary: 'The p99 flush latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}'
          description: 'Every acknowledgement waits for a flush. Check for other load on the disk.'
      - alert: WalrusConnectionsRefused
        expr: 'increase(walrus_node_connections_refused_total[10m]) > 0'
        for: 0m
        annotations:
          summary: '{{ $labels.instance }} is rejecting connections'
          description: 'The connection limit is reached. Raise --max-connections or `ulimit -n`, whichever the log names, or let clients share connections.'
      - alert: WalrusConnectionFailed
        expr: 'increase(walrus_node_connections_failed_total[10m]) > 0'
        for: 0m
        annotations:
          summary: '{{ $labels.instance }} closed a connection after an unexpected exception'
          description: 'This is a bug. Report it with the stack trace in the log.'
      - alert: WalrusCertificateExpires
        expr: 'walrus_node_certificate_expires_seconds - time() < 14 * 86400'
        for: 1h
        annotations:
          summary: 'The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          description: 'Write a new certificate to the --peer-cert file. The node reloads it within 30 s.'
      - alert: WalrusConsumersBehind
        expr: 'min_over_time(walrus_group_lag[30m]) > 0 and delta(walrus_group_lag[30m]) >= 0'
        for: 10m
        annotations:
          summary: 'Group {{ $labels.group }} is {{ $value }} records behind in {{ $labels.topic }} and is not catching up'
          description: 'Check whether its consumers are stopped or blocked. Adding consumers helps, up to the number of partitions.'
      - alert: WalrusTransactionOpen
        expr: 'walrus_transaction_oldest_age_seconds > 300'
        for: 0m
        annotations:
          summary: 'A transaction on {{ $labels.instance }} has been open for {{ $value | humanizeDuration }}'
          description: 'Consumers of its partitions wait for it. Find it with `walrus-cli transactions list`, and abort it if its producer is stuck.'
      - alert: WalrusDeadLettersFail
        expr: 'rate(walrus_dead_letters_total{outcome="failed"}[2m]) > 0'
        for: 5m
        annotations:
          summary: '{{ $labels.instance }} cannot write dead letters'
          description: 'Nothing is dropped, but the queue stops at its lock limit. The log of that node names the group and the cause.'
      - alert: WalrusOpenDeadLetters
        expr: 'max by (group, topic) (walrus_queue_open_letters) > 0'
        for: 5m
        annotations:
          summary: 'Group {{ $labels.group }} has {{ $value }} open dead letters of {{ $labels.topic }}'
          description: 'List them with `walrus-cli groups letters`, and retry or discard them.'
      - alert: WalrusBacklogNearsRetention
        expr: 'max by (group, topic) (walrus_group_retention_used) > 0.75'
        for: 2m
        annotations:
          summary: 'Retention will soon delete unfinished records of group {{ $labels.group }} in {{ $labels.topic }}'
          description: 'Repair its consumers or its dead letters, or raise the retention. `walrus-cli cluster status` names the topic.'
      - alert: WalrusQueueRecordsRemoved
        expr: 'increase(walrus_queue_removed_records_total{cause="deleted"}[10m]) > 0'
        annotations:
          summary: 'Unfinished records were deleted from a queue on {{ $labels.instance }}'
          description: 'They will never be processed. The log of that node names the group and the offsets.'
      - alert: WalrusScheduleOverdue
        expr: 'walrus_schedule_overdue_seconds > 60'
        for: 2m
        annotations:
          summary: 'Scheduled records of {{ $labels.topic }} are overdue'
          description: 'Nothing is dropped. `walrus-cli topics describe` on that topic names the cause.'
      - alert: WalrusStateLimit
        expr: 'walrus_state_used_bytes > 0.6 * walrus_state_limit_bytes'
        for: 5m
        annotations:
          summary: '{{ $labels.instance }} is near its memory limit for {{ $labels.kind }}'
          description: 'Rejections can start at two thirds of the limit. Delete what is unused, or see docs/limits.md.'
      - alert: WalrusTierBehind
        expr: 'walrus_tier_failing > 0 or walrus_tier_pending_age_seconds > 900'
        for: 5m
        annotations:
          summary: '{{ $labels.instance }} cannot use its object store, or uploads are behind'
          description: 'Nothing is dropped meanwhile, so the disks fill up. `walrus-cli cluster status` on that node names the cause.'
