# Alert rules for the metrics of caf_gossip nodes. alerts_test.yml shows when they fire.
groups:
  - name: caf_gossip
    rules:
      - alert: GossipNodeNotJoined
        expr: caf_gossip_joined == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not in its cluster"
          description: "`gossipctl doctor` on that host says why."
      - alert: GossipMemberSuspect
        expr: caf_gossip_members{status="suspect"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gets no answer from {{ $value }} members"
          description: "They have not been declared dead, so somebody else still hears them. Check the links between them."
      - alert: GossipClusterSplit
        expr: max by (job) (sum by (job, instance) (caf_gossip_members)) != min by (job) (sum by (job, instance) (caf_gossip_members))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The nodes of {{ $labels.job }} do not agree on their number"
          description: "The network is cut, or they are two clusters. `gossipctl members` on both sides shows who is missing."
      - alert: GossipNodeUnhealthy
        expr: caf_gossip_membership_local_health > 4
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is slow or badly connected"
          description: "It answers late or does not get its own answers, so it suspects others later than usual. Check the load of the host."
      - alert: GossipWrongKey
        expr: increase(caf_gossip_network_wrong_key_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gets messages that its keys do not fit"
          description: "A node has old keys, or a stranger knocks."
      - alert: GossipStoreUnavailable
        expr: increase(caf_gossip_store_failures_total[1m]) > 0 or caf_gossip_store_blocked_seconds > 5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The store of the entities {{ $labels.type }} fails or hangs at {{ $labels.instance }}"
          description: "`gossipctl doctor` names the database and its error."
      - alert: GossipEntitiesUnhealthy
        expr: caf_gossip_entities_problem + caf_gossip_entities_unreadable + caf_gossip_entities_overdue_reminders + caf_gossip_entities_stalled_shards > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The entities {{ $labels.type }} need attention at {{ $labels.instance }}"
          description: "The host gets no shards, or has unreadable states, overdue reminders or stalled shards. `gossipctl doctor` says which."
