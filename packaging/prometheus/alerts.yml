# Alert rules for the metrics of caf_gossip nodes. alerts_test.yml shows when they fire.
#
# A job must contain one cluster. The ranges suit scrape intervals of up to 1 m. A rule that waits
# longer than its range ignores a single error.
groups:
  - name: caf_gossip
    rules:
      - alert: GossipNodeNotJoined
        expr: caf_gossip_joined == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not joined its cluster"
          description: "Run `gossipctl doctor` on that host for the cause."
      - alert: GossipMemberSuspect
        expr: caf_gossip_members{status="suspect"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} suspects {{ $value }} members"
          description: "The suspected members have not been declared dead, so other nodes still reach them. Check the network between these nodes."
      - alert: GossipClusterSplit
        # The sides of an even split agree on the size, but see fewer members than Prometheus scrapes.
        expr: >-
          max by (job) (sum by (job, instance) (caf_gossip_members)) != min by (job) (sum by (job, instance) (caf_gossip_members))
          or count by (job) (sum by (job, instance) (caf_gossip_members) unless on (job, instance) caf_gossip_client == 1)
          > max by (job) (sum by (job, instance) (caf_gossip_members))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The nodes of {{ $labels.job }} do not form one cluster"
          description: "A network partition or a split brain. Compare `gossipctl members` on both sides."
      - alert: GossipSideStopped
        expr: caf_gossip_side_stopped == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The side of {{ $labels.instance }} has no majority"
          description: "It runs no entity or singleton without a store. Start or reconnect the members that `gossipctl doctor` names on that host."
      - alert: GossipSeatAbsent
        # One alert for each seat, however many nodes miss it. The wait covers the restart of a machine.
        expr: max by (job, seat) (caf_gossip_seat_absent) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The seat of {{ $labels.seat }} in {{ $labels.job }} is absent"
          description: "The cluster tolerates one failure less, and tables keep their tombstones. Start that member. If it is gone for good, `gossipctl doctor` has the command that removes its seat."
      - alert: GossipNodeUnhealthy
        expr: caf_gossip_membership_local_health > 4
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is overloaded or has a lossy network"
          description: "The node's Lifeguard health score is high, which slows its failure detection. Check the load of the host."
      - alert: GossipWrongKey
        expr: increase(caf_gossip_network_wrong_key_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} receives messages that it cannot decrypt"
          description: "A node has an outdated keyring, or an unauthenticated peer connects to the gossip port."
      - alert: GossipTableNotReady
        expr: caf_gossip_table_ready == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Table {{ $labels.table }} is unreadable or stale on {{ $labels.instance }}"
          description: "The table waits for other members or lacks room, or the clock is wrong. Run `gossipctl data` on that host."
      - alert: GossipTableUnhealthy
        expr: caf_gossip_table_problems > 0 and caf_gossip_table_ready == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Table {{ $labels.table }} has a problem on {{ $labels.instance }}"
          description: "The table is full, its journal has failed, or a member has a wrong clock or another kind of table. Run `gossipctl data` on that host."
      - alert: GossipTableCallsRefused
        expr: increase(caf_gossip_table_calls_refused_total[3m]) > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Table {{ $labels.table }} keeps refusing calls on {{ $labels.instance }}"
          description: "Calls meet a limit, or a value of another type. `gossipctl doctor` has the last error."
      - alert: GossipStoreUnavailable
        expr: >-
          caf_gossip_entities_store_failing > 0 or caf_gossip_store_blocked_seconds > 5
          or (increase(caf_gossip_store_failures_total[3m]) > 0 and increase(caf_gossip_store_failures_total[3m] offset 3m) > 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The store of entity type {{ $labels.type }} fails or hangs on {{ $labels.instance }}"
          description: "`gossipctl doctor` names the database and its error."
      - alert: GossipShardsLost
        expr: caf_gossip_entities_lost_shards > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Shards of entity type {{ $labels.type }} refuse requests on {{ $labels.instance }}"
          description: "The hosts that had their states are gone. Wait until one returns, or run `gossipctl entities accept-loss {{ $labels.type }}`."
      - alert: GossipEntitiesUnhealthy
        expr: caf_gossip_entities_problem + caf_gossip_entities_unreadable + caf_gossip_entities_overdue_reminders + caf_gossip_entities_stalled_shards > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Entity type {{ $labels.type }} is unhealthy on {{ $labels.instance }}"
          description: "The host is assigned no shards, or has unreadable states, overdue reminders or stalled migrations. Run `gossipctl doctor`."
      - alert: GossipStoreSlow
        expr: histogram_quantile(0.99, sum by (job, instance, type, le) (rate(caf_gossip_store_call_seconds_bucket[3m]))) > 1
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "The store of entity type {{ $labels.type }} is slow on {{ $labels.instance }}"
          description: "More than 1 % of the calls take over a second. Check the load and the locks of the database."
      - alert: GossipStoreConflicts
        expr: increase(caf_gossip_store_writes_total{outcome="conflict"}[3m]) > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Writes of entity type {{ $labels.type }} keep conflicting on {{ $labels.instance }}"
          description: "Two hosts run the same entity, as in a split brain, or another program writes to the store."
      - alert: GossipStoreRefusesWrites
        expr: increase(caf_gossip_store_writes_total{outcome="refused"}[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The store refuses states of entity type {{ $labels.type }} on {{ $labels.instance }}"
          description: "These states are not saved. The log of the host has the error of the database."
      - alert: GossipEntityMessagesLost
        expr: rate(caf_gossip_entities_refused_total[3m]) + rate(caf_gossip_entities_dropped_total[3m]) > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Entity type {{ $labels.type }} keeps rejecting or dropping messages on {{ $labels.instance }}"
          description: "A buffer is full, or messages time out while their shard is unavailable. Run `gossipctl entities --wide`."
      - alert: GossipRemoteMessagesFailing
        expr: rate(caf_gossip_actors_messages_failed_total[3m]) + rate(caf_gossip_actors_requests_failed_total[3m]) > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Remote messages of {{ $labels.instance }} keep failing"
          description: "`gossipctl traffic` on that host shows the errors for each peer."
      - alert: GossipWorkersStuck
        expr: caf_gossip_workers_stuck > 0
        labels: {severity: critical}
        annotations:
          summary: "All CAF workers of {{ $labels.instance }} are stuck"
          description: "The process runs no actors. `gossipctl top` names the stuck entities. Restart the process."
      - alert: GossipEntityRequestsFailing
        expr: >-
          sum by (job, type, cause) (rate(caf_gossip_entities_failures_total{cause!="application_error"}[3m]))
          / on (job, type) group_left sum by (job, type) (rate(caf_gossip_entities_requests_total[3m])) > 0.05
        for: 4m
        labels: {severity: critical}
        annotations:
          summary: "Over 5 % of the requests to entity type {{ $labels.type }} fail with {{ $labels.cause }}"
          description: "`gossipctl doctor` has an example with the entity and the error."
      - alert: GossipEntityHandlersFailing
        expr: increase(caf_gossip_entities_failures_total{cause=~"handler_failed|unhandled"}[3m]) > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Messages to entity type {{ $labels.type }} keep failing with {{ $labels.cause }} on {{ $labels.instance }}"
          description: "A handler throws, or none matches. `gossipctl doctor` and the log name the entity and the message type."
      - alert: GossipEntityStuck
        expr: caf_gossip_entities_stuck > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} entities of type {{ $labels.type }} are stuck on {{ $labels.instance }}"
          description: "A handler does not return, or awaits a response while messages wait. `gossipctl doctor` names the entity."
      - alert: GossipEntityParked
        expr: caf_gossip_entities_parked > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} entities of type {{ $labels.type }} are parked on {{ $labels.instance }}"
          description: "Their wakeups have crashed a host, or they have parked messages. See `gossipctl entities parked`, fix the handler, and resume them."
      - alert: GossipEntityQueuesOld
        expr: histogram_quantile(0.99, sum by (job, instance, type, le) (rate(caf_gossip_entities_mailbox_seconds_bucket[3m]))) > 1
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Messages to entity type {{ $labels.type }} wait long on {{ $labels.instance }}"
          description: "More than 1 % wait for over a second. `gossipctl top` names the busiest entities."
      - alert: GossipEntityHandlersSlow
        expr: histogram_quantile(0.99, sum by (job, instance, type, le) (rate(caf_gossip_entities_handler_seconds_bucket[3m]))) > 1
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "The handlers of entity type {{ $labels.type }} are slow on {{ $labels.instance }}"
          description: "More than 1 % of the turns take over a second. `gossipctl top` names the slowest entities."
      - alert: GossipEntityCommitsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, type, le) (rate(caf_gossip_entities_commit_seconds_bucket[3m]))) > 1
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "The commits of entity type {{ $labels.type }} are slow on {{ $labels.instance }}"
          description: "More than 1 % of the responses wait over a second for the store or the replicas."
      - alert: GossipMessagesOld
        expr: max by (job, type) (caf_gossip_entities_inbox_age_seconds{type!~"service:.*"}) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Durable messages to entity type {{ $labels.type }} have waited for over a minute"
          description: "`gossipctl messages` has the rate and the backlog, and `gossipctl doctor` the cause."
      - alert: GossipMessagesStalled
        expr: max by (job, type) (caf_gossip_entities_inbox_messages{type!~"service:.*"}) > 0 and sum by (job, type) (rate(caf_gossip_entities_deliveries_total{outcome="delivered"}[3m])) == 0
        for: 4m
        labels: {severity: critical}
        annotations:
          summary: "Durable messages to entity type {{ $labels.type }} wait, and none is delivered"
          description: "`gossipctl doctor` names the cause."
      - alert: GossipMessagesDelayed
        expr: sum by (job, type, reason) (caf_gossip_entities_delayed_messages) > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Durable messages to entity type {{ $labels.type }} are delayed"
          description: "`gossipctl doctor` names the cause, and `gossipctl messages list` shows their last errors."
      - alert: GossipMessagesSuspected
        expr: caf_gossip_entities_suspected_messages > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Durable messages to entity type {{ $labels.type }} are still suspected after a crash"
          description: "Find out whether hosts keep crashing."
      - alert: GossipMessagesParked
        expr: sum by (job, type) (caf_gossip_entities_parked_messages) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} durable messages to entity type {{ $labels.type }} are parked"
          description: "See `gossipctl messages list`, and retry or discard them."
      - alert: GossipMessagesWithoutHost
        expr: max by (job, type) (caf_gossip_entities_unhosted) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Entity type {{ $labels.type }} has durable messages, but no host"
          description: "Start a host, or discard the messages."
      - alert: GossipFollowerLags
        expr: max by (job, follower) (caf_gossip_feed_lag_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Follower {{ $labels.follower }} lags by over a minute"
          description: "It holds back expiry and erasure. Run `gossipctl doctor`."
      - alert: GossipFollowerStopped
        expr: max by (job, type) (caf_gossip_feed_stopped_followers) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A follower of the type {{ $labels.type }} gets no events"
          description: "Its state is out of date. `gossipctl doctor` says how to resume or rebuild it."
      - alert: GossipFeedExpiryFailing
        expr: max by (job) (caf_gossip_feed_expiry_failing) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Old events do not expire"
          description: "Run `gossipctl doctor`."
      - alert: GossipFeedStalled
        expr: max by (job) (caf_gossip_feed_unnumbered_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Committed events do not reach the feed"
          description: "See the hosts' logs."
      - alert: GossipCallsOld
        expr: max by (job, kind, name) (caf_gossip_calls_oldest_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Calls to {{ $labels.kind }} {{ $labels.name }} have been open for over a minute"
          description: "`gossipctl calls` shows the oldest call and its last error."
      - alert: GossipServiceHangs
        expr: caf_gossip_calls_overdue > 0
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "The function of service {{ $labels.name }} does not return on {{ $labels.instance }}"
          description: "Each such call keeps a slot. Give the function a timeout, or restart the host."
      - alert: GossipInboxScanFailing
        expr: caf_gossip_entities_scan_failing > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The scan for durable messages to entity type {{ $labels.type }} fails on {{ $labels.instance }}"
          description: "`gossipctl doctor` has the database's error."
      - alert: GossipEntitiesThrashing
        expr: rate(caf_gossip_entities_premature_evictions_total[3m]) > 0.5
        for: 4m
        labels: {severity: warning}
        annotations:
          summary: "Entities of type {{ $labels.type }} evict each other on {{ $labels.instance }}"
          description: "Raise running_bytes_max, or add hosts."
