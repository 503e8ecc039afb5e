# promtool test rules alerts_test.yml
# The series have Prometheus' default scrape interval. Evaluations also fall between the samples.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: every rule fires after its fault has begun
    interval: 1m
    input_series:
      - {series: 'caf_gossip_joined{job="c", instance="a"}', values: "1x20"}
      - {series: 'caf_gossip_joined{job="c", instance="b"}', values: "1x8 0x12"}
      - {series: 'caf_gossip_members{job="c", instance="a", status="up"}', values: "2x8 1x12"}
      - {series: 'caf_gossip_members{job="c", instance="a", status="suspect"}', values: "0x20"}
      - {series: 'caf_gossip_members{job="c", instance="b", status="up"}', values: "2x20"}
      - {series: 'caf_gossip_members{job="c", instance="b", status="suspect"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_membership_local_health{job="c", instance="a"}', values: "0x8 8x12"}
      - {series: 'caf_gossip_network_wrong_key_total{job="c", instance="a"}', values: "0x8 3+3x12"}
      - {series: 'caf_gossip_store_failures_total{job="c", instance="a", type="user"}', values: "0x8 5+5x12"}
      - {series: 'caf_gossip_entities_problem{job="c", instance="a", type="user"}', values: "0x20"}
      - {series: 'caf_gossip_entities_unreadable{job="c", instance="a", type="user"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_entities_overdue_reminders{job="c", instance="a", type="user"}', values: "0x20"}
      - {series: 'caf_gossip_entities_lost_shards{job="c", instance="a", type="user"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_entities_stalled_shards{job="c", instance="a", type="user"}', values: "0x20"}
      - {series: 'caf_gossip_store_call_seconds_bucket{job="c", instance="a", type="user", call="write", le="1"}', values: "0+100x8 800x12"}
      - {series: 'caf_gossip_store_call_seconds_bucket{job="c", instance="a", type="user", call="write", le="5"}', values: "0+100x8 900+100x12"}
      - {series: 'caf_gossip_store_call_seconds_bucket{job="c", instance="a", type="user", call="write", le="+Inf"}', values: "0+100x8 900+100x12"}
      - {series: 'caf_gossip_store_writes_total{job="c", instance="a", type="user", outcome="done"}', values: "0+100x20"}
      - {series: 'caf_gossip_store_writes_total{job="c", instance="a", type="user", outcome="conflict"}', values: "0x8 1+1x12"}
      - {series: 'caf_gossip_store_writes_total{job="c", instance="a", type="user", outcome="refused"}', values: "0x8 1+1x12"}
      - {series: 'caf_gossip_entities_refused_total{job="c", instance="a", type="user"}', values: "0x20"}
      - {series: 'caf_gossip_entities_dropped_total{job="c", instance="a", type="user"}', values: "0x8 1+1x12"}
      - {series: 'caf_gossip_actors_messages_failed_total{job="c", instance="a"}', values: "0x8 1+1x12"}
      - {series: 'caf_gossip_actors_requests_failed_total{job="c", instance="a"}', values: "0x20"}
      - {series: 'caf_gossip_workers_stuck{job="c", instance="a"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_entities_stuck{job="c", instance="a", type="user"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_entities_parked{job="c", instance="a", type="user"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_entities_requests_total{job="c", instance="a", type="user"}', values: "0+10x20"}
      - {series: 'caf_gossip_entities_failures_total{job="c", instance="a", type="user", cause="application_error"}', values: "0x8 5+5x12"}
      - {series: 'caf_gossip_entities_failures_total{job="c", instance="a", type="user", cause="handler_failed"}', values: "0x8 1+1x12"}
      - {series: 'caf_gossip_entities_mailbox_seconds_bucket{job="c", instance="a", type="user", le="1"}', values: "0+100x8 800x12"}
      - {series: 'caf_gossip_entities_mailbox_seconds_bucket{job="c", instance="a", type="user", le="5"}', values: "0+100x8 900+100x12"}
      - {series: 'caf_gossip_entities_mailbox_seconds_bucket{job="c", instance="a", type="user", le="+Inf"}', values: "0+100x8 900+100x12"}
      - {series: 'caf_gossip_entities_handler_seconds_bucket{job="c", instance="a", type="user", le="1"}', values: "0+100x8 800x12"}
      - {series: 'caf_gossip_entities_handler_seconds_bucket{job="c", instance="a", type="user", le="5"}', values: "0+100x8 900+100x12"}
      - {series: 'caf_gossip_entities_handler_seconds_bucket{job="c", instance="a", type="user", le="+Inf"}', values: "0+100x8 900+100x12"}
      - {series: 'caf_gossip_entities_commit_seconds_bucket{job="c", instance="a", type="user", le="1"}', values: "0+100x8 800x12"}
      - {series: 'caf_gossip_entities_commit_seconds_bucket{job="c", instance="a", type="user", le="5"}', values: "0+100x8 900+100x12"}
      - {series: 'caf_gossip_entities_commit_seconds_bucket{job="c", instance="a", type="user", le="+Inf"}', values: "0+100x8 900+100x12"}
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 8m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m30s
        exp_samples:
          - {labels: '{alertname="GossipNodeNotJoined"}', value: 1}
          - {labels: '{alertname="GossipMemberSuspect"}', value: 1}
          - {labels: '{alertname="GossipClusterSplit"}', value: 1}
          - {labels: '{alertname="GossipNodeUnhealthy"}', value: 1}
          - {labels: '{alertname="GossipWrongKey"}', value: 1}
          - {labels: '{alertname="GossipStoreUnavailable"}', value: 1}
          - {labels: '{alertname="GossipShardsLost"}', value: 1}
          - {labels: '{alertname="GossipEntitiesUnhealthy"}', value: 1}
          - {labels: '{alertname="GossipStoreSlow"}', value: 1}
          - {labels: '{alertname="GossipStoreConflicts"}', value: 1}
          - {labels: '{alertname="GossipStoreRefusesWrites"}', value: 1}
          - {labels: '{alertname="GossipEntityMessagesLost"}', value: 1}
          - {labels: '{alertname="GossipRemoteMessagesFailing"}', value: 1}
          - {labels: '{alertname="GossipWorkersStuck"}', value: 1}
          - {labels: '{alertname="GossipEntityRequestsFailing"}', value: 1}
          - {labels: '{alertname="GossipEntityHandlersFailing"}', value: 1}
          - {labels: '{alertname="GossipEntityStuck"}', value: 1}
          - {labels: '{alertname="GossipEntityParked"}', value: 1}
          - {labels: '{alertname="GossipEntityQueuesOld"}', value: 1}
          - {labels: '{alertname="GossipEntityHandlersSlow"}', value: 1}
          - {labels: '{alertname="GossipEntityCommitsSlow"}', value: 1}
  - name: an even split fires
    interval: 1m
    input_series:
      - {series: 'caf_gossip_members{job="c", instance="a", status="up"}', values: "4x8 2x12"}
      - {series: 'caf_gossip_members{job="c", instance="b", status="up"}', values: "4x8 2x12"}
      - {series: 'caf_gossip_members{job="c", instance="c", status="up"}', values: "4x8 2x12"}
      - {series: 'caf_gossip_members{job="c", instance="d", status="up"}', values: "4x8 2x12"}
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 8m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="GossipClusterSplit"}', value: 1}
  - name: a client is no split
    interval: 1m
    input_series:
      - {series: 'caf_gossip_members{job="c", instance="a", status="up"}', values: "2x20"}
      - {series: 'caf_gossip_members{job="c", instance="b", status="up"}', values: "2x20"}
      - {series: 'caf_gossip_members{job="c", instance="c", status="up"}', values: "2x20"}
      - {series: 'caf_gossip_client{job="c", instance="a"}', values: "0x20"}
      - {series: 'caf_gossip_client{job="c", instance="c"}', values: "1x20"}
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples: []
  - name: a store that fails its probe fires without a request
    interval: 1m
    input_series:
      - {series: 'caf_gossip_entities_store_failing{job="c", instance="a", type="user"}', values: "0x8 1x12"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="GossipStoreUnavailable"}', value: 1}
  - name: single errors and some application errors fire nothing
    interval: 1m
    input_series:
      - {series: 'caf_gossip_store_failures_total{job="c", instance="a", type="user"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_store_writes_total{job="c", instance="a", type="user", outcome="conflict"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_entities_refused_total{job="c", instance="a", type="user"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_entities_dropped_total{job="c", instance="a", type="user"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_entities_failures_total{job="c", instance="a", type="user", cause="handler_failed"}', values: "0x8 1x12"}
      - {series: 'caf_gossip_entities_requests_total{job="c", instance="a", type="user"}', values: "0+10x20"}
      - {series: 'caf_gossip_entities_failures_total{job="c", instance="a", type="user", cause="application_error"}', values: "0+2x20"}
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples: []
  - name: each fault of delivery fires
    interval: 1m
    input_series:
      - {series: 'caf_gossip_entities_inbox_age_seconds{job="c", instance="a", type="user"}', values: "0+60x20"}
      - {series: 'caf_gossip_entities_deliveries_total{job="c", instance="a", type="user", outcome="delivered"}', values: "7x20"}
      - {series: 'caf_gossip_entities_delayed_messages{job="c", instance="a", type="user", reason="no_response"}', values: "1x20"}
      - {series: 'caf_gossip_entities_premature_evictions_total{job="c", instance="a", type="user"}', values: "0+60x20"}
      - {series: 'caf_gossip_entities_inbox_messages{job="c", instance="a", type="user"}', values: "1x20"}
      - {series: 'caf_gossip_entities_suspected_messages{job="c", instance="a", type="user"}', values: "1x20"}
      - {series: 'caf_gossip_entities_parked_messages{job="c", instance="a", type="user"}', values: "1x20"}
      - {series: 'caf_gossip_entities_unhosted{job="c", instance="a", type="user"}', values: "1x20"}
      - {series: 'caf_gossip_entities_scan_failing{job="c", instance="a", type="user"}', values: "1x20"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="GossipMessagesOld"}', value: 1}
          - {labels: '{alertname="GossipMessagesStalled"}', value: 1}
          - {labels: '{alertname="GossipMessagesDelayed"}', value: 1}
          - {labels: '{alertname="GossipMessagesSuspected"}', value: 1}
          - {labels: '{alertname="GossipMessagesParked"}', value: 1}
          - {labels: '{alertname="GossipMessagesWithoutHost"}', value: 1}
          - {labels: '{alertname="GossipInboxScanFailing"}', value: 1}
          - {labels: '{alertname="GossipEntitiesThrashing"}', value: 1}
  - name: the outage of a service fires only the alerts of calls
    interval: 1m
    input_series:
      - {series: 'caf_gossip_calls_oldest_seconds{job="c", instance="a", type="service:card", kind="service", name="card"}', values: "0+60x20"}
      - {series: 'caf_gossip_calls_overdue{job="c", instance="a", type="service:card", kind="service", name="card"}', values: "1x20"}
      - {series: 'caf_gossip_entities_inbox_age_seconds{job="c", instance="a", type="service:card"}', values: "0+60x20"}
      - {series: 'caf_gossip_entities_inbox_messages{job="c", instance="a", type="service:card"}', values: "1x20"}
      - {series: 'caf_gossip_entities_deliveries_total{job="c", instance="a", type="service:card", outcome="delivered"}', values: "7x20"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="GossipCallsOld"}', value: 1}
          - {labels: '{alertname="GossipServiceHangs"}', value: 1}
  - name: a stalled feed and a lagging follower fire
    interval: 1m
    input_series:
      - {series: 'caf_gossip_feed_lag_seconds{job="c", instance="a", type="order", follower="slow"}', values: "0+60x20"}
      - {series: 'caf_gossip_feed_lag_seconds{job="c", instance="a", type="order", follower="fast"}', values: "2x20"}
      - {series: 'caf_gossip_feed_unnumbered_seconds{job="c", instance="a", type="order"}', values: "0+60x20"}
      - {series: 'caf_gossip_feed_stopped_followers{job="c", instance="a", type="total"}', values: "1x20"}
      - {series: 'caf_gossip_feed_expiry_failing{job="c", instance="a", type="order"}', values: "1x20"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="GossipFollowerLags"}', value: 1}
          - {labels: '{alertname="GossipFeedStalled"}', value: 1}
          - {labels: '{alertname="GossipFollowerStopped"}', value: 1}
          - {labels: '{alertname="GossipFeedExpiryFailing"}', value: 1}
  - name: messages that flow fire nothing
    interval: 1m
    input_series:
      - {series: 'caf_gossip_entities_inbox_messages{job="c", instance="a", type="user"}', values: "500x20"}
      - {series: 'caf_gossip_entities_inbox_age_seconds{job="c", instance="a", type="user"}', values: "5x20"}
      - {series: 'caf_gossip_entities_deliveries_total{job="c", instance="a", type="user", outcome="delivered"}', values: "0+6000x20"}
      - {series: 'caf_gossip_entities_delayed_messages{job="c", instance="a", type="user", reason="no_response"}', values: "0x8 1x11"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: []
  - name: lasting faults of tables fire, and a start or a single refusal does not
    interval: 1m
    input_series:
      - {series: 'caf_gossip_table_ready{job="c", instance="a", table="unloaded"}', values: "0x20"}
      - {series: 'caf_gossip_table_problems{job="c", instance="a", table="unloaded"}', values: "1x20"}
      - {series: 'caf_gossip_table_ready{job="c", instance="a", table="full"}', values: "1x20"}
      - {series: 'caf_gossip_table_problems{job="c", instance="a", table="full"}', values: "1x20"}
      - {series: 'caf_gossip_table_calls_refused_total{job="c", instance="a", table="full"}', values: "0+5x20"}
      - {series: 'caf_gossip_table_ready{job="c", instance="a", table="starting"}', values: "1x10 0"}
      - {series: 'caf_gossip_table_calls_refused_total{job="c", instance="a", table="starting"}', values: "0x8 1x11"}
    promql_expr_test:
      - expr: count by (alertname, table) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="GossipTableNotReady", table="unloaded"}', value: 1}
          - {labels: '{alertname="GossipTableUnhealthy", table="full"}', value: 1}
          - {labels: '{alertname="GossipTableCallsRefused", table="full"}', value: 1}
  - name: a stopped side and a lasting absence fire, and a restart does not
    interval: 1m
    input_series:
      - {series: 'caf_gossip_side_stopped{job="c", instance="a"}', values: "0x20"}
      - {series: 'caf_gossip_side_stopped{job="c", instance="b"}', values: "0x10 1 0x8"}
      - {series: 'caf_gossip_side_stopped{job="c", instance="cut-off"}', values: "0 1x19"}
      - {series: 'caf_gossip_seat_absent{job="c", instance="a", seat="gone"}', values: "1x20"}
      - {series: 'caf_gossip_seat_absent{job="c", instance="b", seat="gone"}', values: "1x20"}
      - {series: 'caf_gossip_seat_absent{job="c", instance="a", seat="restarted"}', values: "1x5 stale"}
    promql_expr_test:
      - expr: count by (alertname, instance, seat) (count_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="GossipSideStopped", instance="cut-off"}', value: 1}
          - {labels: '{alertname="GossipSeatAbsent", seat="gone"}', value: 1}
