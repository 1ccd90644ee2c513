sent:
  tekil start:
    properties: { --venue: { type: string, enum: [ simulated, fix, none, two, alpaca ], default: simulated } }
    required: []
  tekil demo: { properties: {}, required: [] }
  tekil samples:
    properties:
      --api-url: { type: string, default: http://127.0.0.1:8080 }
      --console-url: { type: string, default: http://127.0.0.1:8060 }
      --json: { type: boolean }
    required: []
  tekil order list:
    properties:
      --account: { type: string }
      --symbol: { type: string }
      --status:
        type: string
        enum:
          - open
          - PENDING_NEW
          - NEW
          - UNACKNOWLEDGED
          - PARTIALLY_FILLED
          - FILLED
          - CANCELLED
          - REJECTED
          - EXPIRED
          - REFUSED
      --from: { type: string }
      --to: { type: string }
      --limit: { type: string, default: 50 }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil order show:
    properties:
      argument 1: { type: string }
      --account: { type: string }
      --summary: { type: boolean }
      --steps: { type: boolean }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --venue-database-url: { type: string, environment: VENUE_DATABASE_URL }
      --gate-url: { type: string, default: http://127.0.0.1:8090, environment: QUOTE_GATE_URL }
    required: [ argument 1, --database-url ]
  tekil order cancel:
    properties:
      argument 1: { type: string }
      --account: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ argument 1, --reason, --database-url ]
  tekil order verify:
    properties:
      --account: { type: string }
      --repair: { type: boolean }
      --mend: { type: boolean }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil order repair:
    properties:
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil group list:
    properties:
      --account: { type: string }
      --symbol: { type: string }
      --status: { type: string, enum: [ open, WAITING, OPEN, DONE, CANCELLED, EXPIRED, REJECTED, REFUSED ] }
      --limit: { type: string, default: 50 }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil group show:
    properties:
      argument 1: { type: string }
      --account: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ argument 1, --database-url ]
  tekil group cancel:
    properties:
      argument 1: { type: string }
      --account: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
    required: [ argument 1, --database-url, --reason ]
  tekil executions list:
    properties:
      --kind: { type: string, enum: [ malformed, conflict, wrong_order, parked ] }
      --account: { type: string }
      --order: { type: string }
      --source: { type: string }
      --all: { type: boolean }
      --limit: { type: string, default: 50 }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil executions show:
    properties:
      argument 1: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ argument 1, --database-url ]
  tekil executions replay:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --dry-run: { type: boolean }
    required: [ argument 1, --reason, --database-url ]
  tekil executions adopt:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --dry-run: { type: boolean }
      --account: { type: string }
      --order: { type: string }
    required: [ argument 1, --reason, --database-url ]
  tekil executions discard:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --dry-run: { type: boolean }
    required: [ argument 1, --reason, --database-url ]
  tekil executions try-decoder:
    properties:
      --topic: { type: string, environment: FILL_TOPIC }
      --decoder: { type: string, environment: FILL_DECODER }
      --source: { type: string, default: TRIAL, environment: FILL_SOURCE }
      --start: { type: string, environment: FILL_START }
      --limit: { type: string, default: 50 }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --topic, --decoder ]
  tekil trading show:
    properties:
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil trading set:
    properties:
      --account: { type: string }
      --symbol: { type: string }
      --state: { type: string, enum: [ ACTIVE, REDUCE_ONLY, HALTED ] }
      --reason: { type: string }
      --note: { type: string }
      --by: { type: string, default: the user name }
      --venues: { type: string }
      --plan: { type: string }
      --margin-rate: { type: string }
      --exception: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --gate-url: { type: string, default: http://127.0.0.1:8090, environment: QUOTE_GATE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
      --funds: { type: string }
      --stop-withdrawals: { type: string }
      --reserve-percent: { type: string }
      --margin: { type: string }
      --close-out: { type: string, enum: [ on, off ] }
      --margin-price: { type: string }
      --min-margin-rate: { type: string }
      --margin-check: { type: string }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --max-order-quantity: { type: string }
      --max-order-value: { type: string }
      --max-price-distance: { type: string }
      --max-price-difference: { type: string }
      --max-open-quantity: { type: string }
      --max-position: { type: string }
      --max-open-orders: { type: string }
      --value-currency: { type: string }
    required: [ --reason, --database-url ]
  tekil trading explain:
    properties:
      --account: { type: string }
      --symbol: { type: string }
      --side: { type: string, enum: [ buy, sell ] }
      --limit-price: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --gate-url: { type: string, default: http://127.0.0.1:8090, environment: QUOTE_GATE_URL }
      --json: { type: boolean }
    required: [ --account, --symbol, --side, --database-url ]
  tekil trading cancel-all:
    properties:
      --account: { type: string }
      --symbol: { type: string }
      --venue: { type: string }
      --keep-reducing: { type: boolean }
      --until-resumed: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ --reason ]
  tekil trading list-cancel-all:
    properties:
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil trading withdraw-cancel-all:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ argument 1, --reason, --database-url ]
  tekil venues show:
    properties:
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil venues set:
    properties:
      argument 1: { type: string }
      --state: { type: string, enum: [ ACTIVE, REDUCE_ONLY, HALTED ] }
      --stop-orders: { type: boolean }
      --no-stop-orders: { type: string }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --reason: { type: string }
      --note: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --reason, --database-url ]
  tekil instruments import:
    properties:
      argument 1: { type: string }
      --answer: { type: string }
      --restate: { type: boolean }
      --allow-close-out: { type: boolean }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
      --dry-run: { type: boolean }
    required: [ argument 1, --database-url ]
  tekil instruments remove:
    properties:
      argument 1: { type: array, items: { type: string } }
      --allow-close-out: { type: boolean }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
      --dry-run: { type: boolean }
    required: [ argument 1, --database-url ]
  tekil instruments list:
    properties:
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil instruments names import:
    properties:
      argument 1: { type: string }
      --answer: { type: string }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --database-url ]
  tekil instruments names remove:
    properties:
      argument 1: { type: array, items: { type: string } }
      --source: { type: string }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --database-url ]
  tekil instruments names list:
    properties:
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil holidays import:
    properties:
      argument 1: { type: string }
      --answer: { type: string }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --database-url ]
  tekil holidays list:
    properties:
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil accounts open:
    properties:
      --account: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --plan: { type: string }
      --display-name: { type: string }
      --existing: { type: boolean }
    required: [ --account, --reason, --database-url ]
  tekil accounts close:
    properties:
      --account: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ --account, --reason, --database-url ]
  tekil accounts reopen:
    properties:
      --account: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ --account, --reason, --database-url ]
  tekil accounts list:
    properties:
      --text: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil accounts set:
    properties:
      --account: { type: string }
      --display-name: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ --account, --display-name, --reason, --database-url ]
  tekil plan set:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --funds: { type: string }
      --stop-withdrawals: { type: string }
      --reserve-percent: { type: string }
      --margin: { type: string }
      --close-out: { type: string, enum: [ on, off ] }
      --margin-price: { type: string }
      --min-margin-rate: { type: string }
      --margin-check: { type: string }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --symbol: { type: string }
      --negative-balance: { type: string }
      --convert: { type: string }
      --decimals: { type: string }
      --idempotency-key: { type: string }
      --max-order-quantity: { type: string }
      --max-order-value: { type: string }
      --max-price-distance: { type: string }
      --max-price-difference: { type: string }
      --max-open-quantity: { type: string }
      --max-position: { type: string }
      --max-open-orders: { type: string }
      --value-currency: { type: string }
    required: [ argument 1, --reason, --database-url ]
  tekil plan default:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --existing: { type: string }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --reason, --database-url ]
  tekil plan list:
    properties:
      --table: { type: boolean }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
    required: [ --database-url ]
  tekil api-key create:
    properties:
      --account: { type: string }
      --scope: { type: string, enum: [ read, cancel, trade, observer, operator ], default: trade }
      --operator: { type: boolean }
      --funds: { type: boolean }
      --backend: { type: string }
      --plan: { type: string }
      --allow-close-out: { type: boolean }
      --days: { type: string }
      --address: { type: array, items: { type: string } }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ --account, --database-url ]
  tekil api-key list:
    properties:
      --account: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil api-key rotate:
    properties:
      argument 1: { type: string }
      --overlap-hours: { type: string, default: 24 }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --database-url ]
  tekil api-key revoke:
    properties:
      argument 1: { type: string }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ argument 1, --database-url ]
  tekil api-key limit:
    properties:
      --account: { type: string }
      --requests-per-second: { type: string }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ --account, --database-url ]
  tekil positions list:
    properties:
      --account: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil positions adjust:
    properties:
      --id: { type: string }
      --account: { type: string }
      --symbol: { type: string }
      --kind: { type: string, enum: [ OPENING_BALANCE, TRANSFER, FEE, SPLIT, RENAMING, OTHER ] }
      --quantity: { type: string }
      --price: { type: string }
      --ratio: { type: string }
      --lot-size: { type: string }
      --new-symbol: { type: string }
      --source: { type: string }
      --at: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ --id, --account, --symbol, --kind, --reason, --database-url ]
  tekil positions adjustments:
    properties:
      --all: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil positions book:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
    required: [ argument 1, --reason, --database-url ]
  tekil positions discard:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ argument 1, --reason, --database-url ]
  tekil positions verify:
    properties:
      --account: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil balances list:
    properties:
      --account: { type: string }
      --table: { type: boolean }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
    required: [ --database-url ]
  tekil balances entries:
    properties:
      --account: { type: string }
      --currency: { type: string }
      --table: { type: boolean }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
    required: [ --account, --currency, --database-url ]
  tekil margin:
    properties:
      --account: { type: string }
      --negative: { type: boolean }
      --table: { type: boolean }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
    required: [ --database-url ]
  tekil margin history:
    properties:
      --account: { type: string }
      --table: { type: boolean }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
    required: []
  tekil price list:
    properties:
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --symbol: { type: string }
      --table: { type: boolean }
    required: [ --database-url ]
  tekil price set:
    properties:
      argument 1: { type: string }
      argument 2: { type: string }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --idempotency-key: { type: string }
    required: [ argument 1, argument 2, --database-url, --reason ]
  tekil price pair:
    properties:
      argument 1: { type: string }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --idempotency-key: { type: string }
    required: [ argument 1, --database-url, --reason ]
  tekil transfer:
    properties:
      --transfer-id: { type: string }
      --kind: { type: string, enum: [ DEPOSIT, WITHDRAWAL, TRANSFER, CORRECTION ] }
      --account: { type: string }
      --to-account: { type: string }
      --currency: { type: string }
      --amount: { type: string }
      --wait-seconds: { type: string, default: 30 }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
    required: [ --transfer-id, --kind, --account, --currency, --amount, --reason, --database-url ]
  tekil charge:
    properties:
      --charge-id: { type: string }
      --kind: { type: string, enum: [ FEE, FINANCING, DIVIDEND, TAX, OTHER ] }
      --account: { type: string }
      --currency: { type: string }
      --debit: { type: string }
      --credit: { type: string }
      --wait-seconds: { type: string, default: 30 }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
    required: [ --charge-id, --kind, --account, --currency, --reason, --database-url ]
  tekil commission set:
    properties:
      --account: { type: string }
      --plan: { type: string }
      --symbol: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --per-unit: { type: string }
      --percent: { type: string }
      --minimum: { type: string }
      --currency: { type: string }
      --decimals: { type: string }
      --idempotency-key: { type: string }
    required: [ --reason, --database-url ]
  tekil commission remove:
    properties:
      --account: { type: string }
      --plan: { type: string }
      --symbol: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --idempotency-key: { type: string }
    required: [ --reason, --database-url ]
  tekil commission list:
    properties:
      --table: { type: boolean }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
    required: [ --database-url ]
  tekil commission report:
    properties:
      --table: { type: boolean }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --from: { type: string }
      --to: { type: string }
      --account: { type: string }
    required: [ --database-url, --from, --to ]
  tekil swaps import:
    properties:
      argument 1: { type: string }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --answer: { type: string }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --plan: { type: string }
      --from: { type: string }
      --allow-high: { type: boolean }
      --unit: { type: string, enum: [ points, pips, percent ] }
      --triple-day: { type: string, enum: [ Mon, Tue, Wed, Thu, Fri ] }
      --skip-unknown: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --database-url, --reason ]
  tekil swaps list:
    properties:
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
    required: [ --database-url ]
  tekil night show:
    properties:
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --day: { type: string }
    required: [ --database-url ]
  tekil night prices:
    properties:
      argument 1: { type: string }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --answer: { type: string }
      --allow-close-out: { type: boolean }
      --dry-run: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --day: { type: string }
      --allow-far: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --database-url, --reason, --day ]
  tekil night run:
    properties:
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --account: { type: string }
    required: [ --database-url ]
  tekil statement day:
    properties:
      --day: { type: string }
      --format: { type: string, enum: [ csv, json, page ], default: csv }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --account: { type: string }
    required: [ --day, --database-url, --account ]
  tekil statement month:
    properties:
      --month: { type: string }
      --format: { type: string, enum: [ csv, json, page ], default: csv }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --account: { type: string }
    required: [ --month, --database-url, --account ]
  tekil statement close-day:
    properties:
      --day: { type: string }
      --format: { type: string, enum: [ csv, json, page ], default: csv }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --account: { type: string }
      --all-accounts: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
    required: [ --day, --database-url, --reason ]
  tekil statement auto-close:
    properties:
      --after: { type: string }
      --await: { type: string }
      --off: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --idempotency-key: { type: string }
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
    required: [ --reason, --database-url ]
  tekil statement fills:
    properties:
      --account: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
      --from: { type: string }
      --to: { type: string }
    required: [ --account, --database-url ]
  tekil statement positions:
    properties:
      --account: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
      --at: { type: string }
    required: [ --account, --database-url ]
  tekil statement profits:
    properties:
      --account: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --account, --database-url ]
  tekil reconcile preview:
    properties:
      argument 1: { type: string }
      --format: { type: string }
      --answer: { type: string }
      --source: { type: string }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ argument 1 ]
  tekil reconcile import:
    properties:
      argument 1: { type: string }
      --format: { type: string }
      --answer: { type: string }
      --source: { type: string }
      --from: { type: string }
      --to: { type: string }
      --confirm: { type: boolean }
      --yes: { type: boolean }
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --source, --database-url ]
  tekil reconcile statements:
    properties:
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil reconcile withdraw:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
      --idempotency-key: { type: string }
    required: [ argument 1, --reason, --database-url ]
  tekil reconcile list:
    properties:
      --all: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --table: { type: boolean }
      --json: { type: boolean }
    required: [ --database-url ]
  tekil reconcile adopt:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --kind: { type: string, enum: [ OPENING_BALANCE, TRANSFER, FEE, OTHER ] }
      --price: { type: string }
      --proposed-at: { type: string }
      --also-booked-as: { type: string }
      --account: { type: string }
      --order: { type: string }
      --json: { type: boolean }
      --idempotency-key: { type: string }
      --dry-run: { type: boolean }
    required: [ argument 1, --reason, --database-url ]
  tekil reconcile accept:
    properties:
      argument 1: { type: string }
      --reason: { type: string }
      --by: { type: string, default: the user name }
      --database-url: { type: string, environment: DATABASE_URL }
      --kind: { type: string, enum: [ OPENING_BALANCE, TRANSFER, FEE, OTHER ] }
      --price: { type: string }
      --proposed-at: { type: string }
      --also-booked-as: { type: string }
      --account: { type: string }
      --order: { type: string }
      --json: { type: boolean }
      --idempotency-key: { type: string }
      --dry-run: { type: boolean }
    required: [ argument 1, --reason, --database-url ]
  tekil firm income:
    properties:
      --json: { type: boolean }
      --database-url: { type: string, environment: DATABASE_URL }
      --from: { type: string }
      --to: { type: string }
      --table: { type: boolean }
    required: [ --database-url, --from, --to ]
  tekil firm exposure:
    properties: { --json: { type: boolean }, --database-url: { type: string, environment: DATABASE_URL } }
    required: [ --database-url ]
  tekil migrate:
    properties:
      --dedup-layout: { type: string, enum: [ plain, partitioned ] }
      --database-url: { type: string, environment: DATABASE_URL }
      --json: { type: boolean }
    required: []
  tekil bootstrap:
    properties:
      --dedup-layout: { type: string, enum: [ plain, partitioned ] }
      --journal: { type: string }
      --take-over: { type: boolean }
      --json: { type: boolean }
    required: []
  tekil installation pin: { properties: { --address: { type: string }, --json: { type: boolean } }, required: [] }
  tekil installation show:
    properties: { --database-url: { type: string, environment: DATABASE_URL }, --json: { type: boolean } }
    required: [ --database-url ]
  tekil installation unpin:
    properties:
      --reason: { type: string, default: no reason given }
      --by: { type: string, default: the user name }
      --json: { type: boolean }
    required: []
  tekil run:
    properties:
      argument 1:
        type: array
        items:
          type: string
          enum:
            - order-api
            - order-worker
            - fill-bridge
            - fill-relay
            - quote-health
            - console
            - fix-adapter
            - alpaca-adapter
            - codec-server
            - simulated-venue
            - simulated-feed
    required: [ argument 1 ]
  tekil status:
    properties:
      --backup-age-hours: { type: string, default: 48 }
      --wait: { type: string, default: 0 }
      --table: { type: boolean }
      --json: { type: boolean }
    required: []
  tekil kafka-acls:
    properties:
      --orders: { type: string, default: User:tekil-orders }
      --fill-bridge: { type: string, default: User:tekil-fill-bridge }
      --venue-adapter: { type: string, default: User:tekil-venue-adapter }
      --fill-relay: { type: string }
      --venue: { type: string, default: main }
      --source: { type: string }
      --group: { type: string }
      --json: { type: boolean }
    required: []
  tekil schedules apply: { properties: { --table: { type: boolean }, --json: { type: boolean } }, required: [] }
  tekil schedules show: { properties: { --table: { type: boolean }, --json: { type: boolean } }, required: [] }
  tekil dedup status:
    properties: { --database-url: { type: string, environment: DATABASE_URL }, --json: { type: boolean } }
    required: [ --database-url ]
  tekil recover:
    properties:
      --dry-run: { type: boolean }
      --list: { type: boolean }
      --apply: { type: string }
      --dismiss: { type: string }
      --end: { type: boolean }
      --table: { type: boolean }
      --json: { type: boolean }
      --reason: { type: string }
      --by: { type: string, default: the user name }
    required: []
  tekil adapter-check:
    properties:
      --brokers: { type: string }
      --venue: { type: string, default: main }
      --trade-for-real: { type: boolean }
      --execution-topic: { type: string }
      --account: { type: string, default: a new one }
      --symbol: { type: string, default: EURUSD }
      --quantity: { type: string, default: "1" }
      --resting-price: { type: string, default: "0.01" }
      --time-in-force: { type: string, default: { market: gtc, limit: gtc } }
      --timeout: { type: string, default: 10000 }
      --silence: { type: string, default: 1000 }
      --json: { type: boolean }
    required: []
  tekil alpaca-check: { properties: { --record: { type: string }, --json: { type: boolean } }, required: [] }
  tekil fix install: { properties: { --json: { type: boolean } }, required: [] }
  tekil fix status: { properties: { --admin: { type: string }, --json: { type: boolean } }, required: [] }
  tekil openapi: { properties: { --json: { type: boolean } }, required: [] }
  tekil schemas: { properties: { --json: { type: boolean } }, required: [] }
known:
  tekil order cancel: exits with 1 if it has ended otherwise
  tekil order verify: exits with 1 if any is left
  tekil order repair: exits with 1 if any is left
  tekil trading cancel-all: exits with 1 if orders stay open
  tekil positions verify: exits with 1 if there are any
  tekil transfer: exits with 2 if it is refused
  tekil reconcile import: exits with 1 if there are open differences
  tekil status: exits with 1 if a check fails, else with 2 if a safeguard is missing
  tekil adapter-check: exits with 1 if any
  tekil alpaca-check: exits with 1 if anything fails
  tekil fix status: exits with 1 if the line is down
