/** The manual's subject index: what readers call the subject of a section, by its page and anchor. */
export const KEYWORDS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'README.md': {
    tekil: 'OMS, order management system, product overview, quick start',
    'what-it-does': 'feature list, capabilities, functionality',
    'the-manual': 'licence, license, open source, commercial use, programming language',
  },
  'docs/tutorial.md': {
    'tutorial-one-trading-day': 'getting started, walkthrough, hello world, first steps, beginner',
  },
  'docs/concepts.md': {
    concepts: 'order lifecycle, trade flow, domain model, big picture',
  },
  'docs/installation.md': {
    installation: 'laptop, run locally, developer setup, Docker Compose, evaluation',
    'what-does-the-machine-need': 'operating system, Windows, Mac, Apple Silicon, prerequisites',
  },
  'docs/simulated-venue.md': {
    'the-simulated-venue': 'simulator, sandbox, mock exchange, fake broker, demo account, dummy LP',
    'make-it-misbehave': 'fault injection, chaos testing, simulate rejects, simulate partial fills',
  },
  'docs/orders.md': {
    'place-an-order': 'order entry, submit, REST endpoint, required fields, client order id format',
    'what-do-i-do-after-a-timeout':
      'duplicate order, resend, resubmit, double submission, network error, no response, request times out, send again, two orders',
    'order-types': 'slippage, maximum deviation, weekend gap, pending order, stop trigger, marketable limit',
    'time-in-force': 'TIF, validity, duration, order expiry, expiration, good til canceled',
    'follow-an-order': 'pagination, paginate, page size, next page, poll status, query orders',
    statuses: 'order states, state machine, terminal state, rejected versus refused',
    'replace-an-order':
      'amend, amendment, modify, modification, edit order, cancel/replace, reprice, change price or size',
    'cancel-an-order': 'pull an order, delete pending order, cancellation, cancelation, too late to cancel',
    'only-reduce-a-position': 'reduce-only flag, flip position, accidental reversal',
  },
  'docs/order-groups.md': {
    'order-groups-brackets-oco-trailing-stops-and-twap':
      'attach SL/TP, attach stop loss, contingent orders, if-done, one triggers other, linked orders, conditional orders, parent and child',
    brackets: 'partially filled entry, legs, resize exits, protective orders',
    'change-the-exits': 'modify SL/TP, move stop loss, break-even, edit take profit, remove target',
    'trailing-stops': 'trail distance, ratchet, dynamic stop, lock in gains',
    twap: 'algo, algorithmic execution, slice large order, time-weighted, market impact, child orders',
    'what-cant-a-group-promise': 'both legs filled, double exit, synthetic OCO, server-side stops',
    'a-position-is-unprotected': 'naked position, missing stop loss, uncovered position',
  },
  'docs/close-position.md': {
    'close-a-position': 'flatten, square off, partial close, exit a trade, unwind',
  },
  'docs/events.md': {
    events:
      'WebSocket, real-time updates, push feed, subscribe, subscription, downstream systems, execution stream, webhooks, polling, notified of fills, missed fills, back office',
    'how-does-a-client-learn-of-a-margin-call': 'margin warning, margin notification, stop-out alert',
    'how-does-a-client-continue-after-a-lost-connection':
      'resume stream, reconnect, catch up, missed events, replay events, backfill',
    'money-events': 'balance updates, ledger stream, deposit notification, wallet sync',
    prices: 'stream live prices, ticker, watchlist, streaming quotes, conflation',
  },
  'docs/client.md': {
    'the-typescript-client-sdk': 'JavaScript, Node library, npm package, API wrapper',
    'call-the-api-from-python-or-java':
      'Swagger, code generation, codegen, other languages, C#, .NET, Golang, API versioning',
    'proxies-gateways-and-browsers': 'CORS, cross-origin, reverse proxy, nginx, slash in symbol',
  },
  'docs/backend.md': {
    'your-own-backend': "mobile app, client portal, CRM integration, trader's room, end-user login",
    'the-backends-key':
      'service account, master key, server-to-server, impersonate, impersonation, act for many accounts',
    'what-the-app-shows':
      'order preview, margin calculator, cost estimate, portfolio screen, account summary, what-if order',
    'history-and-statements': 'trade history, deal history, transaction history, past orders',
    'close-all-positions': 'flatten account, close everything, bulk close',
    'notify-your-clients': 'push notification, SMS, trade confirmation, fill alerts',
  },
  'docs/retries.md': {
    'retries-and-idempotency-keys': 'duplicate request, request times out, send twice',
    'change-only-what-you-have-read':
      'optimistic locking, concurrency, concurrent edits, ETag, overwrite, compare and swap',
  },
  'docs/fix.md': {
    'connect-a-venue-by-fix': 'FIX version, FIX engine, initiator, QuickFIX',
    'how-do-i-connect-to-my-broker':
      'onboard liquidity provider, prime broker, FIX connectivity, STP, A-book, ECN',
    'set-the-sequence-numbers': 'MsgSeqNum too low, seqnum reset, sequence mismatch, out of sync',
  },
  'docs/venue-adapters.md': {
    'write-a-venue-adapter':
      'custom connector, exchange integration, REST venue, proprietary API, non-FIX broker, plugin',
  },
  'docs/adapter-check.md': {
    'test-a-venue-adapter': 'conformance, certification, certify, validate connector, contract test',
  },
  'docs/fill-relay.md': {
    'fills-from-your-own-topic':
      'ingest trades, ingestion, existing trade feed, external fills, trade capture, CDC',
  },
  'docs/venues.md': {
    'add-or-remove-a-venue': 'second LP, multiple brokers, additional counterparty, decommission venue',
    'which-venue-gets-an-order':
      'routing rules, router, route by symbol, preferred LP, venue priority, directed order, destination',
    'health-and-failover': 'backup LP, fallback, secondary venue, reroute, automatic switchover',
    'halt-a-venue': 'disable an LP, venue maintenance, out of rotation, drain venue',
  },
  'docs/quotes.md': {
    'connect-a-quote-feed': 'price feed, market data provider, data vendor, tick source, plug in prices',
  },
  'docs/quote-gate.md': {
    'when-the-gate-closes':
      'stale prices, staleness threshold, off quotes, frozen feed, crossed market, maximum quote age',
    'what-did-the-gate-show-before': 'historical quotes, price history, tick history, past feed outage',
  },
  'docs/console.md': {
    'the-console': 'admin UI, GUI, back-office portal, dealer terminal, manager terminal, web interface',
    'answer-a-clients-call':
      'customer support, help desk, client lookup, account overview, liquidation price',
    'explain-a-close-out': 'stop-out complaint, disputed liquidation, liquidation evidence, why stopped out',
    'send-a-client-its-statement': 'monthly statement, PDF, print, branding, company name, letterhead',
    'find-an-order': 'search by id, ticket number, trade lookup, trade inquiry, enquiry',
    'place-an-order': 'dealer ticket, phone order, telephone dealing, on behalf of, manual order',
  },
  'docs/instruments.md': {
    instruments:
      'add a symbol, contract specification, security master, trading sessions, market hours, minimum volume step, fractional shares, contract size',
    'symbol-mapping': 'symbology, suffix, alias, ticker translation, security id, lots versus units',
    'add-holidays': 'exchange calendar, bank holiday, early close, half day, Christmas',
  },
  'docs/plans.md': {
    plans:
      'account groups, account types, client tiers, trading conditions, template, professional, VIP, client category',
    'the-default-plan': 'unlimited credit, external credit check, skip funds check',
    'negative-balance-protection': 'NBP, reset to zero, forgive deficit, loss beyond deposit',
    'open-and-close-an-account':
      'create account, new customer, offboard, closure, deactivate, terminate, reactivate',
    'charge-a-fee':
      'inactivity fee, custody fee, refund, reimburse, goodwill credit, bonus, manual debit, compensation',
    'firm-income-and-exposure':
      'revenue, earnings, net open position, NOP, aggregate exposure, total client money, house risk',
  },
  'docs/limits.md': {
    'halt-trading':
      'close-only, freeze or suspend account, suspension, disable a symbol, panic button, block a client, emergency stop, stop all trading, unfreeze or resume',
    'cancel-all-open-orders': 'mass cancel, bulk cancel, pull all orders, purge, cancel everything',
    'set-limits':
      'fat finger, maximum order size, max lots, price collar, position cap, notional cap, pre-trade risk controls',
    'which-rule-applies': 'limit precedence, override, hierarchy, exemption, conflicting limits',
  },
  'docs/margin.md': {
    'margin-and-close-out': 'margin call, automatic liquidation, liquidated automatically',
    'set-margin-rates': 'margin requirement, leverage per symbol, raise margin, margin percentage, gearing',
    'set-margin-terms':
      'leverage cap, maximum leverage, change account leverage, ESMA, FCA, ASIC, disable automatic liquidation',
    'when-is-a-client-closed-out':
      'stop-out level, margin call threshold, liquidation trigger, 50 percent rule',
    'the-close-out':
      'liquidate, liquidation order, forced closing, biggest loser first, stop-out sequence, forced sale',
    'an-account-stays-at-close_out-or-unknown': 'not liquidated, stuck liquidation, stop-out failed',
  },
  'docs/prices.md': {
    'which-price-counts': 'mark price, mark-to-market, MTM, valuation price, mid or bid, spread widening',
    'a-price-is-wrong': 'override price, manual mark, misquote, erroneous quote, mispricing',
    'a-price-has-jumped': 'spike filter, bad tick, outlier, flash crash, price gap, volatility',
  },
  'docs/commissions.md': {
    commissions: 'brokerage fee, fee schedule, tariff, minimum ticket charge, per share, basis points',
    'in-which-currency': 'commission per lot, per million, round turn, commission currency',
  },
  'docs/swaps.md': {
    'how-is-a-swap-calculated':
      'triple Wednesday, 3-day swap, overnight financing, overnight interest, carry, holding cost, tom-next, day count',
    'import-swap-rates': 'Islamic, swap-free, Sharia, upload swap points, update financing rates',
    'currency-conversion': 'FX sweep, exchange rate, conversion fee, foreign balances, account currency',
    'a-night-waits': 'swaps not charged, rollover failed, rerun rollover, missing settlement price',
  },
  'docs/positions.md': {
    'how-a-fill-changes-a-position':
      'FIFO, LIFO, average cost, cost basis, netting, realized P&L, realised P&L, entry price',
    'adjustments-splits-transfers-and-opening-balances':
      'corporate action, migrate existing positions, legacy platform migration, position transfer, manual booking, in specie',
    'book-a-split': 'stock split, reverse split, share consolidation',
    'what-happens-if-a-symbol-is-renamed': 'ticker change, new ticker, symbol change',
    'to-which-day-does-a-trade-belong':
      'cut-off time, trade date, business day, time of the daily rollover, time zone, New York close',
    'export-fills-positions-and-pl':
      'download trades, CSV extract, accountants, auditors, historical positions, as-of snapshot',
  },
  'docs/money.md': {
    'money-balances-and-payments': 'wallet, cash ledger, multi-currency account, cash movements',
    'how-trades-move-money':
      'asset classes, products, equities, stocks, crypto, futures, options, deliverable FX',
    'deposits-withdrawals-and-transfers':
      'fund an account, top up, payout, PSP, payment gateway, chargeback, internal transfer, balance operation',
    'stop-withdrawals': 'block payouts, freeze funds, AML hold, withdrawal refused, withdrawable amount',
    'the-cash-check-buying-power':
      'cash account, purchasing power, reserved funds, reservation, prefunding, blocked cash',
    'can-a-checked-account-go-short': 'short selling, naked short, oversell, long only',
  },
  'docs/reconciliation.md': {
    reconciliation: 'reconcile, recon, trade matching, LP statement, clearing broker, custodian',
    'how-do-you-resolve-a-break':
      'discrepancy, position mismatch, unmatched trade, out trade, book missing trade',
    'how-are-statements-imported-every-day':
      'automatic reconciliation, automate, drop folder, scheduled import',
  },
  'docs/close-day.md': {
    'close-each-day-automatically': 'EOD batch, EOD schedule, daily statement run, nightly job',
    'close-a-day-by-hand': 'manual EOD, rerun EOD, finalise, finalize, sign off',
    'a-day-stays-open': 'EOD stuck, EOD failed, EOD blocked, statements delayed',
    'which-report-has-a-late-trade-or-a-bust':
      'backdated trade, as-of trade, prior period, reopen closed day',
  },
  'docs/audit-log.md': {
    'audit-log-and-four-eyes-approval':
      'audit trail, who changed a limit or a plan, change history, staff activity, compliance review',
    'what-is-recorded': 'tamper-proof, tampering, immutable, append-only',
    'four-eyes-approval': 'segregation of duties, two-person rule, approver, self-approval, second signature',
  },
  'docs/production.md': {
    install: 'go live, deploy, deployment guide, self-hosted, on-premises',
    'what-do-you-need': 'system requirements, supported versions, dependencies, infrastructure, PgBouncer',
    kubernetes: 'k8s, containers, EKS, GKE, AKS, HPA, autoscaling',
    'limits-of-a-hosted-temporal': 'Temporal Cloud, managed Temporal',
  },
  'docs/processes.md': {
    'run-the-processes':
      'systemd, daemon, replicas, redundancy, graceful shutdown, services, open ports, firewall rules',
    'log-format': 'debug logging, verbosity, structured logs, ELK, Splunk, Loki',
    'when-is-a-process-ready': 'health check endpoint, readiness, liveness probe, load balancer check',
  },
  'docs/paging.md': {
    'set-up-paging': "alerting, on-call, PagerDuty, Opsgenie, alarms, dead man's switch",
  },
  'docs/operations.md': {
    'the-first-five-minutes': 'incident response, triage, playbook, sev1, troubleshooting',
    'a-process-is-down': "crash loop, service died, won't start, component failure impact",
    'postgresql-cannot-be-used': 'database outage, disk full, too many connections, read-only database',
    'a-clock-is-wrong': 'NTP, clock skew, drift, time sync, synchronization',
    'an-order-is-unacknowledged': 'stuck in pending, no ack, in limbo, hanging order, in doubt',
    'the-venue-cant-tell-what-became-of-an-order': 'force cancel, ghost order, zombie order, orphaned order',
    'a-cancel-gets-no-answer': 'pending cancel, stuck cancel, cancel unconfirmed, cancel ignored',
    'something-is-in-quarantine': 'dead letter queue, DLQ, poison message, reprocess',
    'executions-are-parked': 'unknown order, orphan fill, unmatched execution, unsolicited fill',
    'the-broker-has-made-a-trade-itself':
      'voice trade, off-platform trade, manual trade, traded in LP portal',
    'fill-bridge-is-behind': 'consumer lag, delayed fills, backlog, positions not updating',
    'an-api-key-leaks': 'compromised, stolen credentials, revoke token, revocation, breach, hacked',
  },
  'docs/overload.md': {
    'what-is-refused-first': 'load shedding, traffic spike, burst, peak load, prioritisation, prioritization',
  },
  'docs/upgrading.md': {
    'the-steps': 'schema migration, migrate database, zero downtime, rolling deploy, update release',
    'going-back-rollback': 'roll back, downgrade, revert, bad release',
  },
  'docs/staging.md': {
    'a-second-installation': 'UAT, test environment, pre-production, QA, multiple environments, isolation',
  },
  'docs/security.md': {
    'checklist-for-production': 'hardening, IP allowlist, IP whitelist, encryption in transit, HTTPS, SASL',
    'scopes-and-permissions':
      'RBAC, user roles, read-only access, view-only, entitlements, authorisation, authorization, least privilege',
    'how-to-rotate-an-api-key': 'key rotation, renew token, regenerate credentials, grace period',
    'how-to-encrypt-what-temporal-stores': 'encryption at rest, payload encryption, data protection',
    'threat-model-who-could-attack-and-what-stops-them':
      "tenant isolation, another client's data, DDoS, brute force, CSRF, spoofing, insider",
  },
  'docs/secrets.md': {
    'secrets-and-password-rotation': 'HashiCorp Vault, secrets manager, store credentials, venue passwords',
  },
  'docs/sign-on.md': {
    'single-sign-on-sso': '2FA, two-factor, multi-factor, staff login, identity provider, IdP, OAuth',
    'what-does-your-provider-need': 'Azure AD, Active Directory, Microsoft, Google Workspace',
    'how-do-you-lock-somebody-out':
      'leaver, former employee, deprovision, remove staff access, force logout, session lifetime',
    'what-happens-while-the-provider-is-down': 'break glass, IdP outage',
  },
  'docs/backup.md': {
    'backup-and-restore': 'disaster recovery, DR, business continuity, BCP, data loss',
    'what-must-be-copied': 'back up, backup strategy, RPO, point-in-time recovery, PITR, snapshots',
  },
  'docs/database.md': {
    'the-database': 'SQL reporting, data warehouse, BI, analytics, ETL',
    'what-grows':
      'data retention, record keeping, retain history, archive, purge old orders, disk usage, storage growth',
    'keep-peoples-names-out':
      'GDPR, PII, personal data, privacy, erasure, right to be forgotten, anonymise, anonymize',
  },
  'docs/scaling.md': {
    'how-large-must-an-installation-be':
      'orders per second, sizing, hardware, server specs, CPU and RAM, scale out, horizontal scaling, sharding',
  },
  'docs/order-checks.md': {
    'what-happens-after-a-lost-fill': 'missed execution report, dropped fill, intraday reconciliation',
  },
  'docs/reliability.md': {
    'how-long-does-a-failover-pause-trading':
      'RTO, recovery time, uptime, SLA, database fails over, node failure, single point of failure',
  },
  'docs/performance.md': {
    performance: 'orders per second, benchmark results, speed, milliseconds, tail latency, HFT',
    'how-to-measure': 'load test, stress test, run benchmarks',
  },
  'docs/limitations.md': {
    trading:
      'B-book or dealing desk, internalise or internalize, MT4 or MT5, PAMM MAM social trading, smart order routing SOR, best price aggregation, charts, front end, MetaTrader, inbound FIX acceptor, clients connect over FIX',
    accounts:
      'spread markup or mark-up, hedging long and short, tiered or dynamic leverage, introducing broker IB rebates, MiFID or EMIR transaction reporting, best execution, regulator, T+1 T+2 unsettled cash, drawdown limit, CFD dividend adjustment',
    operation: 'data center, multi-region, active-active, DR site, geo-redundancy',
    'what-has-not-been-tested': 'production-ready, maturity, battle-tested, proven, untested',
  },
  'docs/errors.md': {
    'several-orders-in-one-request': 'batch, bulk submit, basket, multiple orders',
    unauthenticated: 'authenticate, authentication, bearer token, unauthorized, unauthorised',
    stale_at_source: 'market closed, order over the weekend, outside trading hours',
    'why-an-order-was-refused': 'reject codes, rejection reasons, order rejected',
  },
  'docs/order-steps.md': {
    'latency-of-each-step': 'order to venue latency, round trip, latency breakdown',
    'order-latency-and-timeline': 'trade dispute, reconstruct, reconstruction, order audit trail, timestamps',
    'what-was-sent-and-what-came-twice': 'raw FIX messages, FIX log, wire messages',
  },
  'docs/executions.md': {
    'busts-and-corrections': 'trade cancel, reverse a trade, trade reversal, void, price amendment',
    'what-happens-to-an-execution':
      'duplicate fill, same fill twice, ExecID deduplication, PossDup, double booking',
  },
  'docs/fix-reference.md': {
    settings: 'session configuration, CompID, HeartBtInt, ResetSeqNumFlag, session hours, BeginString',
    messages: 'custom tags, user-defined fields, NewOrderSingle, dialect, party ids, repeating groups',
    'what-happens-after-a-disconnect':
      'session drops, cancel on disconnect, connection loss, re-logon, resend request',
  },
  'docs/margin-rules.md': {
    'how-an-account-is-valued':
      'equity formula, free margin, margin calculation, NAV, floating P&L, unrealized, unrealised',
    'what-if-a-change-would-close-out-an-account': 'dry run, impact analysis, preview margin change',
  },
  'docs/metrics.md': {
    metrics: 'monitoring, monitor, Grafana dashboard, observability, telemetry, scrape',
  },
  'SECURITY.md': {
    'report-a-vulnerability': 'responsible disclosure, security contact, CVE, exploit, security bug',
  },
};
