# One cause gives one page. Replace the four webhooks with your own pager, tracker and dead man's switch.
# docs/paging.md#set-up-paging explains the rest, and how each alert gets a link to its runbook.

receivers:
  - name: page
    webhook_configs: [{ url: 'http://127.0.0.1:5001/page' }]
  - name: money
    webhook_configs: [{ url: 'http://127.0.0.1:5001/money' }]
  - name: ticket
    webhook_configs: [{ url: 'http://127.0.0.1:5001/ticket' }]
  - name: watchdog
    webhook_configs: [{ url: 'http://127.0.0.1:5001/watchdog', send_resolved: false }]

route:
  receiver: page
  # A pager makes one incident of each group, and wakes nobody again while that is open. So independent causes need groups of their own.
  group_by: [installation, alertname, job, venue, source, feed, topic]
  group_wait: 10s
  group_interval: 1m
  # The pager reminds and escalates. This is as long as Alertmanager remembers a notification.
  repeat_interval: 5d
  routes:
    - matchers: ['alertname="Watchdog"']
      receiver: watchdog
      repeat_interval: 1m

    # Each kind of process reports this one cause.
    - matchers: ['alertname="GateUnreachable"']
      group_by: [installation, alertname]

    - matchers: ['severity="ticket"']
      receiver: ticket
      group_by: [installation, alertname]
      group_wait: 5m
      group_interval: 1h
    # These have the severity `page`, but another alert pages when they need a person at once.
    - matchers:
        - alertname=~"FillBridgeStuck|FillBridgeLagUnknown|ProcessDown|ActivitiesRetried|WorkflowTasksFail|RepairsWait|OrdersOverloaded|PricesLate"
      receiver: ticket
      group_by: [installation, alertname]
      group_wait: 5m
      group_interval: 1h

    # Pages about money. No rule below inhibits them. First, unprotected positions, margin, and cancels that don't go out:
    - matchers:
        - alertname=~"PositionsUnprotected|GroupsNeedAttention|GroupsLate|ParkedFillOfPosition|MarginUnresolved|PriceJumped|AccountFailing"
      receiver: money
      repeat_interval: 1h
    - matchers:
        [
          'alertname="TaskStalled"',
          'sample=~"protection|margin_levels|close_outs|cancels|mass_cancels|expiries|cancel_follow_ups"',
        ]
      receiver: money
      repeat_interval: 1h
    # Lost data, and books that may be wrong:
    - matchers:
        - alertname=~"DataLost|PositionsDiffer|OrdersUnresolved|OrderOverfilled|OrderAtTwoVenues|OrdersWithOldReports|ConflictingExecutions|FillsCopied|FixTotalsDiffer|FixNumbersLost"
      receiver: money
      repeat_interval: 1h
    # Orders that may be live. A late answer of the venue often settles them within a minute.
    - matchers: ['alertname=~"OrdersUnacknowledged|CancelUnanswered|OrdersOverdue"']
      receiver: money
      group_wait: 1m
      repeat_interval: 1h

# Each rule lists its targets by name, so a new alert is never inhibited by accident.
# A silenced alert still inhibits. So a page is never inhibited by a ticket, or by an alert that the manual says to silence.
inhibit_rules:
  # Without a server, or without a process that every order passes, all work waits.
  - source_matchers:
      - alertname=~"DatabaseUnusable|DatabaseLocked|KafkaUnreachable|TemporalUnreachable|TemporalLimitsRequests|AnotherInstallation"
    target_matchers: &work
      - alertname=~"OrdersFail|OrdersExpireUnsent|OrdersOverloaded|ActivitiesRetried|RepairsWait|TaskStalled|MeasurementOld|NightWaiting|DayWaiting|FillsWait|FillBridgeStuck|FillBridgeBehind|DuplicateOrdersJump|DuplicateExecutionsJump"
      - sample!~"protection|margin_levels|close_outs|cancels|mass_cancels|expiries|cancel_follow_ups"
    equal: [installation]
  - source_matchers: ['alertname="ProcessMissing"', 'job=~"order-api|order-worker|fill-bridge"']
    target_matchers: *work
    equal: [installation]
  - source_matchers: ['alertname="ProcessCannotWork"', 'job=~"order-api|order-worker|fill-bridge"']
    target_matchers: *work
    equal: [installation]

  # A server's outage also fails the checks of that server, and the adapters that need it.
  - source_matchers: ['alertname="DatabaseUnusable"']
    target_matchers: ['alertname="ProcessCannotWork"', 'check=~"database|journal|executions|commands"']
    equal: [installation]
  - source_matchers: ['alertname="KafkaUnreachable"']
    target_matchers: ['alertname="ProcessCannotWork"', 'check=~"kafka|executions|commands|fills"']
    equal: [installation]
  - source_matchers: ['alertname=~"TemporalUnreachable|TemporalLimitsRequests"']
    target_matchers: ['alertname="ProcessCannotWork"', 'check="temporal"']
    equal: [installation]
  - source_matchers: ['alertname="TemporalLimitsRequests"']
    target_matchers: ['alertname="TemporalUnreachable"']
    equal: [installation]
  - source_matchers: ['alertname="DatabaseUnusable"']
    target_matchers: ['alertname=~"VenueDown|FixLineDown|VenueReportsWait|VenueFeesWait"']
    equal: [installation]
  - source_matchers: ['alertname="KafkaUnreachable"']
    target_matchers:
      - alertname=~"VenueDown|VenueReportsWait|VenueFeesWait|FillBridgeLagUnknown|FillRelayBehind"
    equal: [installation]
  - source_matchers: ['alertname=~"DatabaseLocked|DatabaseUnusable"']
    target_matchers: ['alertname="TransactionLong"']
    equal: [installation]

  # The page for a kind of process replaces the tickets for each instance and port.
  - source_matchers: ['alertname="ProcessMissing"']
    target_matchers: ['alertname="ProcessDown"']
    equal: [installation, job]
  - source_matchers: ['alertname="ProcessMissing"', 'job=~"order-api|order-worker"']
    target_matchers: ['alertname="ProcessDown"', 'job="temporal-sdk"']
    equal: [installation]

  # Orders don't reach the venue, or its answers don't come back.
  - source_matchers: ['alertname=~"FixLineDown|VenueReportsWait|FillsWait|FillRelayStuck"']
    target_matchers: ['alertname=~"OrdersFail|OrdersExpireUnsent"']
    equal: [installation]
  - source_matchers: ['alertname="VenueDown"']
    target_matchers: ['alertname="OrdersUnchecked"']
    equal: [installation, venue]
  - source_matchers: ['alertname="FillsWait"']
    target_matchers: ['alertname=~"FillBridgeStuck|FillBridgeBehind|OrdersOverloaded"']
    equal: [installation]

  # There are no quotes.
  - source_matchers: ['alertname="ProcessMissing"', 'job="quote-health"']
    target_matchers: ['alertname=~"GateUnreachable|QuoteFeedSilent"']
    equal: [installation]
  - source_matchers: ['alertname="ProcessMissing"', 'job="quote-health"']
    target_matchers: &quotes
      - alertname=~"GateClosed|OrdersFail|OrdersExpireUnsent|OrdersOverloaded|ActivitiesRetried|TaskStalled|MeasurementOld"
      - sample=~"|group_markets|group_wakes|group_slices|closes|margin_prices|quote_minutes"
    equal: [installation]
  - source_matchers: ['alertname="GateUnreachable"']
    target_matchers: *quotes
    equal: [installation]
  - source_matchers: ['alertname="QuoteFeedSilent"']
    target_matchers: ['alertname=~"GateClosed|QuoteLineDead"']
    equal: [installation]

  # A clock that is ahead expires orders. One that is behind makes tasks look old.
  - source_matchers: ['alertname="ClockWrong"']
    target_matchers:
      - alertname=~"OrdersExpireUnsent|GateClosed|TaskStalled|MeasurementOld|FillBridgeLagUnknown"
      - sample!~"protection|margin_levels|close_outs|cancels|mass_cancels|expiries|cancel_follow_ups"
    equal: [installation]

  # After a restore, orders get 503 until `tekil recover` has run.
  - source_matchers: ['alertname="DataLost"']
    target_matchers: ['alertname="OrdersFail"']
    equal: [installation]
