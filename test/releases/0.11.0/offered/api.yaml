sent:
  POST /v1/orders:
    properties: { Idempotency-Key: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }, body: { $ref: OrderRequest } }
    required: [ body ]
  GET /v1/orders:
    properties:
      status:
        type: string
        enum:
          - PENDING_NEW
          - NEW
          - UNACKNOWLEDGED
          - PARTIALLY_FILLED
          - FILLED
          - CANCELLED
          - REJECTED
          - EXPIRED
          - REFUSED
          - open
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  GET /v1/orders/{clientOrderId}:
    properties: { clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" } }
    required: [ clientOrderId ]
  POST /v1/orders/{clientOrderId}/cancel:
    properties: { clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" } }
    required: [ clientOrderId ]
  POST /v1/orders/{clientOrderId}/replace:
    properties:
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      Idempotency-Key: { type: string }
      body: { $ref: ReplaceRequest }
    required: [ clientOrderId, body ]
  GET /v1/orders/{clientOrderId}/events:
    properties:
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: [ clientOrderId ]
  POST /v1/orders/batch: { properties: { body: { $ref: OrderBatch } }, required: [ body ] }
  POST /v1/order-groups: { properties: { Idempotency-Key: { type: string }, body: { $ref: OrderGroupRequest } }, required: [ body ] }
  GET /v1/order-groups:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      status: { type: string, enum: [ WAITING, OPEN, DONE, CANCELLED, EXPIRED, REJECTED, REFUSED, open ] }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
    required: []
  GET /v1/order-groups/{groupId}: { properties: { groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" } }, required: [ groupId ] }
  POST /v1/order-groups/{groupId}/cancel: { properties: { groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" } }, required: [ groupId ] }
  POST /v1/order-groups/{groupId}/exits:
    properties:
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      Idempotency-Key: { type: string }
      body: { $ref: ExitChangeRequest }
    required: [ groupId, body ]
  POST /v1/cancel-all: { properties: { Idempotency-Key: { type: string }, body: { $ref: MassCancelRequest } }, required: [ body ] }
  GET /v1/events: { properties: { Last-Event-ID: { type: string } }, required: [] }
  GET /v1/margin/events: { properties: { Last-Event-ID: { type: string } }, required: [] }
  GET /v1/money/events: { properties: { Last-Event-ID: { type: string } }, required: [] }
  GET /v1/day-events: { properties: { Last-Event-ID: { type: string } }, required: [] }
  GET /v1/positions:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      at: { type: string, format: date-time }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      by: { type: string, enum: [ trade, booking ] }
    required: []
  GET /v1/positions/{symbol}:
    properties: { symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" } }
    required: [ symbol ]
  GET /v1/positions/{symbol}/venues:
    properties: { symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" } }
    required: [ symbol ]
  GET /v1/positions/{symbol}/history:
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: [ symbol ]
  GET /v1/profits:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      from:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      to:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      by: { type: string, enum: [ trade, booking ] }
    required: []
  POST /v1/positions/{symbol}/close:
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      Idempotency-Key: { type: string }
      body: { $ref: PositionCloseRequest }
    required: [ symbol, body ]
  GET /v1/fills:
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      by: { type: string, enum: [ trade, booking ] }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  GET /v1/balances:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  GET /v1/balances/{currency}/entries:
    properties:
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: [ currency ]
  GET /v1/account: { properties: {}, required: [] }
  GET /v1/order-cost:
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      price: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ symbol, side, quantity ]
  GET /v1/margin: { properties: {}, required: [] }
  GET /v1/margin/history:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  GET /v1/days/{day}:
    properties:
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      format: { default: json, type: string, enum: [ json, csv, page ] }
    required: [ day ]
  GET /v1/months/{month}:
    properties:
      month: { type: string, pattern: "^[12]\\d{3}-(0[1-9]|1[0-2])$" }
      format: { default: json, type: string, enum: [ json, csv, page ] }
    required: [ month ]
  GET /v1/quotes/{symbol}:
    properties: { symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" } }
    required: [ symbol ]
  GET /v1/quote-stream: { properties: { symbols: { type: string } }, required: [ symbols ] }
  GET /v1/instruments:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
    required: []
  GET /v1/limits/{symbol}:
    properties: { symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" } }
    required: [ symbol ]
  GET /v1/unrealised-profits:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  GET /v1/api-key: { properties: {}, required: [] }
  GET /v1/operator/events:
    properties:
      Last-Event-ID: { type: string }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
    required: []
  GET /v1/operator/margin/events:
    properties:
      Last-Event-ID: { type: string }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
    required: []
  GET /v1/operator/money/events:
    properties:
      Last-Event-ID: { type: string }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
    required: []
  GET /v1/operator/day-events:
    properties:
      Last-Event-ID: { type: string }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
    required: []
  GET /v1/operator/executions:
    properties:
      reason: { type: string, enum: [ malformed, conflict, wrong_order, parked ] }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      executionId: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      decided: { default: "false", type: string, enum: [ "true", "false" ] }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  GET /v1/operator/executions/{executionRef}: { properties: { executionRef: { type: string } }, required: [ executionRef ] }
  POST /v1/operator/executions/{executionRef}/replay:
    properties: { executionRef: { type: string }, body: { $ref: DecisionRequest } }
    required: [ executionRef, body ]
  POST /v1/operator/executions/{executionRef}/adopt:
    properties: { executionRef: { type: string }, body: { $ref: AdoptRequest } }
    required: [ executionRef, body ]
  POST /v1/operator/executions/{executionRef}/discard:
    properties: { executionRef: { type: string }, body: { $ref: DecisionRequest } }
    required: [ executionRef, body ]
  GET /v1/operator/cancel-all:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      keepReducing: { type: string, enum: [ "true", "false" ] }
    required: []
  POST /v1/operator/cancel-all: { properties: { Idempotency-Key: { type: string }, body: { $ref: CancelAllRequest } }, required: [ body ] }
  GET /v1/operator/mass-cancels: { properties: {}, required: [] }
  POST /v1/operator/mass-cancels/{massCancelId}/withdraw:
    properties: { massCancelId: { type: string, pattern: "^[1-9]\\d{0,17}$" }, body: { $ref: OperatorAction } }
    required: [ massCancelId, body ]
  GET /v1/operator/trading-rules:
    properties:
      accountId: { type: string }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      only: { type: string, enum: [ own, states, exceptions ] }
      applied: { type: string, enum: [ "true", "false" ] }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  PATCH /v1/operator/trading-rules: { properties: { Idempotency-Key: { type: string }, body: { $ref: TradingRuleChange } }, required: [ body ] }
  GET /v1/operator/plans: { properties: {}, required: [] }
  POST /v1/operator/plans:
    properties: { Idempotency-Key: { type: string }, body: { $ref: PlanChange } }
    required: [ Idempotency-Key, body ]
  POST /v1/operator/plans/default:
    properties: { Idempotency-Key: { type: string }, body: { $ref: DefaultPlanRequest } }
    required: [ Idempotency-Key, body ]
  GET /v1/operator/accounts-without-terms: { properties: {}, required: [] }
  GET /v1/operator/venues: { properties: {}, required: [] }
  PATCH /v1/operator/venues/{venue}:
    properties:
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      Idempotency-Key: { type: string }
      body: { $ref: VenueChange }
    required: [ venue, body ]
  POST /v1/operator/instruments:
    properties: { Idempotency-Key: { type: string }, body: { $ref: InstrumentDefinition } }
    required: [ Idempotency-Key, body ]
  GET /v1/operator/instruments: { properties: {}, required: [] }
  GET /v1/operator/instrument-names: { properties: {}, required: [] }
  PATCH /v1/operator/instrument-names:
    properties: { Idempotency-Key: { type: string }, body: { $ref: InstrumentNameChange } }
    required: [ Idempotency-Key, body ]
  GET /v1/operator/statements:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
    required: []
  POST /v1/operator/statements:
    properties: { Idempotency-Key: { type: string }, body: { $ref: ImportStatementRequest } }
    required: [ Idempotency-Key, body ]
  POST /v1/operator/statements/preview: { properties: { body: { $ref: PreviewStatementRequest } }, required: [ body ] }
  POST /v1/operator/statements/{statementId}/withdraw:
    properties:
      statementId: { type: string }
      Idempotency-Key: { type: string }
      body: { $ref: WithdrawStatementRequest }
    required: [ statementId, Idempotency-Key, body ]
  GET /v1/operator/differences:
    properties:
      source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      kind: { type: string, enum: [ MISSING_HERE, MISSING_THERE, BUSTED_THERE, DIFFERENT, POSITION ] }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
      closed: { default: "false", type: string, enum: [ "true", "false" ] }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  GET /v1/operator/difference-groups:
    properties:
      source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      kind: { type: string, enum: [ MISSING_HERE, MISSING_THERE, BUSTED_THERE, DIFFERENT, POSITION ] }
    required: []
  POST /v1/operator/differences/adopt:
    properties: { Idempotency-Key: { type: string }, body: { $ref: DifferencesDecision } }
    required: [ Idempotency-Key, body ]
  POST /v1/operator/differences/accept:
    properties: { Idempotency-Key: { type: string }, body: { $ref: DifferencesDecision } }
    required: [ Idempotency-Key, body ]
  POST /v1/operator/differences/{differenceId}/adopt:
    properties: { differenceId: { type: string }, Idempotency-Key: { type: string }, body: { $ref: DifferenceDecision } }
    required: [ differenceId, Idempotency-Key, body ]
  POST /v1/operator/differences/{differenceId}/accept:
    properties: { differenceId: { type: string }, Idempotency-Key: { type: string }, body: { $ref: DifferenceDecision } }
    required: [ differenceId, Idempotency-Key, body ]
  GET /v1/operator/adjustments:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      open: { type: string, const: "true" }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  POST /v1/operator/adjustments: { properties: { Idempotency-Key: { type: string }, body: { $ref: AdjustmentRequest } }, required: [ body ] }
  POST /v1/operator/adjustments/{adjustmentId}/book:
    properties:
      adjustmentId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._:-]{0,127}$" }
      allowCloseOut: { type: string, enum: [ "true", "false" ] }
      body: { $ref: OperatorAction }
    required: [ adjustmentId, body ]
  POST /v1/operator/adjustments/{adjustmentId}/discard:
    properties:
      adjustmentId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._:-]{0,127}$" }
      body: { $ref: OperatorAction }
    required: [ adjustmentId, body ]
  GET /v1/operator/balances:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
    required: []
  GET /v1/operator/balances/{accountId}/{currency}:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
    required: [ accountId, currency ]
  GET /v1/operator/balances/{accountId}/{currency}/entries:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: [ accountId, currency ]
  GET /v1/operator/margin:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      accountIds: { type: string }
      equity: { type: string, enum: [ negative ] }
    required: []
  GET /v1/operator/margin/history:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
    required: [ accountId ]
  GET /v1/operator/accounts/{accountId}/snapshot:
    properties: { accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" } }
    required: [ accountId ]
  GET /v1/operator/margin/close-out-price:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
    required: [ accountId, symbol ]
  GET /v1/operator/order-cost:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      price: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ accountId, symbol, side, quantity ]
  GET /v1/operator/prices:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
    required: []
  POST /v1/operator/prices:
    properties: { Idempotency-Key: { type: string }, body: { $ref: PriceRequest } }
    required: [ Idempotency-Key, body ]
  POST /v1/operator/prices/pair:
    properties: { Idempotency-Key: { type: string }, body: { $ref: PairRequest } }
    required: [ Idempotency-Key, body ]
  POST /v1/operator/transfers: { properties: { Idempotency-Key: { type: string }, body: { $ref: TransferRequest } }, required: [ body ] }
  POST /v1/operator/charges: { properties: { Idempotency-Key: { type: string }, body: { $ref: ChargeRequest } }, required: [ body ] }
  GET /v1/operator/income:
    properties:
      from:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      to:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
    required: [ from, to ]
  GET /v1/operator/exposure: { properties: {}, required: [] }
  GET /v1/operator/commissions:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  POST /v1/operator/commissions:
    properties: { Idempotency-Key: { type: string }, body: { $ref: CommissionScheduleRequest } }
    required: [ Idempotency-Key, body ]
  POST /v1/operator/commissions/remove:
    properties: { Idempotency-Key: { type: string }, body: { $ref: CommissionRemovalRequest } }
    required: [ Idempotency-Key, body ]
  GET /v1/operator/commissions/report:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      from:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      to:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
    required: [ from, to ]
  GET /v1/operator/swaps:
    properties:
      from:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
    required: []
  POST /v1/operator/swaps:
    properties: { Idempotency-Key: { type: string }, body: { $ref: SwapImport } }
    required: [ Idempotency-Key, body ]
  GET /v1/operator/nights: { properties: {}, required: [] }
  POST /v1/operator/nights: { properties: { Idempotency-Key: { type: string }, body: { $ref: NightRun } }, required: [ body ] }
  GET /v1/operator/nights/{day}:
    properties:
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
    required: [ day ]
  POST /v1/operator/nights/{day}:
    properties:
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      Idempotency-Key: { type: string }
      body: { $ref: ClosingPricesRequest }
    required: [ day, Idempotency-Key, body ]
  GET /v1/operator/days:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
    required: [ day ]
  GET /v1/operator/open-days: { properties: {}, required: [] }
  GET /v1/operator/unresolved: { properties: {}, required: [] }
  GET /v1/operator/days/{accountId}/{day}:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      format: { default: json, type: string, enum: [ json, csv, page ] }
    required: [ accountId, day ]
  GET /v1/operator/months/{accountId}/{month}:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      month: { type: string, pattern: "^[12]\\d{3}-(0[1-9]|1[0-2])$" }
      format: { default: json, type: string, enum: [ json, csv, page ] }
    required: [ accountId, month ]
  POST /v1/operator/days/{accountId}/{day}/close:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      body: { $ref: OperatorAction }
    required: [ accountId, day, body ]
  GET /v1/operator/orders:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      status:
        type: string
        enum:
          - PENDING_NEW
          - NEW
          - UNACKNOWLEDGED
          - PARTIALLY_FILLED
          - FILLED
          - CANCELLED
          - REJECTED
          - EXPIRED
          - REFUSED
          - open
      attention: { type: string, const: "true" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      text: { type: string, minLength: 1, maxLength: 128 }
      refusalCode:
        type: string
        enum:
          - NO_QUOTE
          - STALE_QUOTE
          - STALE_AT_SOURCE
          - SUSPECT_QUOTE
          - CLOCK_OFFSET
          - EXPIRED
          - EXPIRE_AT_PASSED
          - ABANDONED
          - INVALID_FOR_SYMBOL
          - LIMIT_EXCEEDED
          - REDUCE_ONLY
          - TRADING_HALTED
          - VENUE_UNAVAILABLE
          - VENUE_REQUIRED
          - INSUFFICIENT_FUNDS
      executionId: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      requestId: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  POST /v1/operator/orders:
    properties:
      Idempotency-Key: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      body: { $ref: OperatorOrderRequest }
    required: [ body ]
  GET /v1/operator/orders/{accountId}/{clientOrderId}:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
    required: [ accountId, clientOrderId ]
  GET /v1/operator/order-count:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      status:
        type: string
        enum:
          - PENDING_NEW
          - NEW
          - UNACKNOWLEDGED
          - PARTIALLY_FILLED
          - FILLED
          - CANCELLED
          - REJECTED
          - EXPIRED
          - REFUSED
          - open
      attention: { type: string, const: "true" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      text: { type: string, minLength: 1, maxLength: 128 }
      refusalCode:
        type: string
        enum:
          - NO_QUOTE
          - STALE_QUOTE
          - STALE_AT_SOURCE
          - SUSPECT_QUOTE
          - CLOCK_OFFSET
          - EXPIRED
          - EXPIRE_AT_PASSED
          - ABANDONED
          - INVALID_FOR_SYMBOL
          - LIMIT_EXCEEDED
          - REDUCE_ONLY
          - TRADING_HALTED
          - VENUE_UNAVAILABLE
          - VENUE_REQUIRED
          - INSUFFICIENT_FUNDS
      executionId: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      requestId: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
    required: []
  GET /v1/operator/orders/{accountId}/{clientOrderId}/events:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      after: { type: integer, minimum: 0, pattern: "^\\d{1,9}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
    required: [ accountId, clientOrderId ]
  GET /v1/operator/orders/{accountId}/{clientOrderId}/steps:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
    required: [ accountId, clientOrderId ]
  GET /v1/operator/orders/{accountId}/{clientOrderId}/runs:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
    required: [ accountId, clientOrderId ]
  GET /v1/operator/orders/{accountId}/{clientOrderId}/messages:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
    required: [ accountId, clientOrderId ]
  POST /v1/operator/orders/{accountId}/{clientOrderId}/cancel:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      body: { $ref: OperatorAction }
    required: [ accountId, clientOrderId, body ]
  POST /v1/operator/orders/{accountId}/{clientOrderId}/replace:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      Idempotency-Key: { type: string }
      body: { $ref: OperatorReplaceRequest }
    required: [ accountId, clientOrderId, body ]
  POST /v1/operator/orders/{accountId}/{clientOrderId}/ask:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      body: { $ref: OperatorAction }
    required: [ accountId, clientOrderId, body ]
  POST /v1/operator/orders/{accountId}/{clientOrderId}/end:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      Idempotency-Key: { type: string }
      body: { $ref: OperatorAction }
    required: [ accountId, clientOrderId, Idempotency-Key, body ]
  POST /v1/operator/orders/{accountId}/{clientOrderId}/seen:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      Idempotency-Key: { type: string }
      body: { $ref: OrderSeen }
    required: [ accountId, clientOrderId, Idempotency-Key, body ]
  GET /v1/operator/order-groups:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      status: { type: string, enum: [ WAITING, OPEN, DONE, CANCELLED, EXPIRED, REJECTED, REFUSED, open ] }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
    required: []
  POST /v1/operator/order-groups:
    properties: { Idempotency-Key: { type: string }, body: { $ref: OperatorOrderGroupRequest } }
    required: [ body ]
  GET /v1/operator/order-groups/{accountId}/{groupId}:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
    required: [ accountId, groupId ]
  POST /v1/operator/order-groups/{accountId}/{groupId}/cancel:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      body: { $ref: OperatorAction }
    required: [ accountId, groupId, body ]
  POST /v1/operator/order-groups/{accountId}/{groupId}/exits:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      Idempotency-Key: { type: string }
      body: { $ref: OperatorExitChangeRequest }
    required: [ accountId, groupId, body ]
  GET /v1/operator/positions:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
    required: []
  GET /v1/operator/positions/{accountId}/{symbol}:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
    required: [ accountId, symbol ]
  GET /v1/operator/positions/{accountId}/{symbol}/fills:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
    required: [ accountId, symbol ]
  GET /v1/operator/fills:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
    required: []
  GET /v1/operator/profits:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
      by: { type: string, enum: [ trade, booking ] }
    required: [ from ]
  POST /v1/operator/positions/{accountId}/{symbol}/close:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      Idempotency-Key: { type: string }
      body: { $ref: OperatorPositionCloseRequest }
    required: [ accountId, symbol, body ]
  GET /v1/operator/overview: { properties: {}, required: [] }
  GET /v1/operator/lights: { properties: {}, required: [] }
  GET /v1/operator/sources: { properties: {}, required: [] }
  GET /v1/operator/log:
    properties:
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, minimum: 1, maximum: 200, pattern: "^[1-9]\\d{0,2}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      by: { type: string, minLength: 1, maxLength: 128 }
      action: { type: string, minLength: 1, maxLength: 128 }
    required: []
  GET /v1/operator/risks:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      only: { type: string, enum: [ levels ] }
    required: []
  GET /v1/operator/allowed-quantity:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ accountId, symbol, side ]
  GET /v1/operator/accounts:
    properties:
      accountId: { type: string }
      text: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{0,1000}$" }
      cursor: { type: string, pattern: "^[A-Za-z0-9_-]{1,200}$" }
      limit: { type: integer, pattern: "^[1-9]\\d{0,2}$" }
    required: []
  POST /v1/operator/accounts: { properties: { Idempotency-Key: { type: string }, body: { $ref: AccountOpening } }, required: [ body ] }
  POST /v1/operator/accounts/{accountId}/close:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      Idempotency-Key: { type: string }
      body: { $ref: OperatorAction }
    required: [ accountId, Idempotency-Key, body ]
  POST /v1/operator/accounts/{accountId}/reopen:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      Idempotency-Key: { type: string }
      body: { $ref: OperatorAction }
    required: [ accountId, Idempotency-Key, body ]
  PATCH /v1/operator/accounts/{accountId}:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      Idempotency-Key: { type: string }
      body: { $ref: AccountChange }
    required: [ accountId, Idempotency-Key, body ]
  GET /v1/operator/quotes: { properties: { filter: { type: string, maxLength: 32 } }, required: [] }
  GET /v1/operator/quotes/minutes:
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
    required: [ symbol ]
  GET /v1/operator/quotes/closures:
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
    required: []
  GET /v1/operator/fix-sessions: { properties: {}, required: [] }
  GET /v1/operator/recovery: { properties: {}, required: [] }
  POST /v1/operator/recovery/seen:
    properties: { Idempotency-Key: { type: string }, body: { $ref: OperatorAction } }
    required: [ Idempotency-Key, body ]
  POST /v1/operator/recovery/decisions: { properties: { Idempotency-Key: { type: string }, body: { $ref: LostActionDecision } }, required: [ body ] }
  GET /v1/operator/api-keys:
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      only: { type: string, enum: [ staff ] }
    required: []
  POST /v1/operator/api-keys:
    properties: { Idempotency-Key: { type: string }, body: { $ref: NewApiKey } }
    required: [ Idempotency-Key, body ]
  POST /v1/operator/api-keys/{keyId}/revoke:
    properties:
      keyId: { type: string }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      body: { $ref: OperatorAction }
    required: [ keyId, body ]
  PATCH /v1/operator/trading-rules/dry-run: { properties: { body: { $ref: TradingRuleChange } }, required: [ body ] }
  PATCH /v1/operator/venues/{venue}/dry-run:
    properties: { venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }, body: { $ref: VenueChange } }
    required: [ venue, body ]
  POST /v1/operator/plans/dry-run: { properties: { body: { $ref: PlanChange } }, required: [ body ] }
  POST /v1/operator/plans/default/dry-run: { properties: { body: { $ref: DefaultPlanRequest } }, required: [ body ] }
  POST /v1/operator/instruments/dry-run: { properties: { body: { $ref: InstrumentDefinition } }, required: [ body ] }
  POST /v1/operator/prices/dry-run: { properties: { body: { $ref: PriceRequest } }, required: [ body ] }
  POST /v1/operator/prices/pair/dry-run: { properties: { body: { $ref: PairRequest } }, required: [ body ] }
  POST /v1/operator/swaps/dry-run: { properties: { body: { $ref: SwapImport } }, required: [ body ] }
  POST /v1/operator/nights/{day}/dry-run:
    properties:
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      body: { $ref: ClosingPricesRequest }
    required: [ day, body ]
  POST /v1/operator/transfers/dry-run: { properties: { body: { $ref: TransferRequest } }, required: [ body ] }
  POST /v1/operator/charges/dry-run: { properties: { body: { $ref: ChargeRequest } }, required: [ body ] }
  POST /v1/operator/adjustments/{adjustmentId}/book/dry-run:
    properties:
      adjustmentId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._:-]{0,127}$" }
      allowCloseOut: { type: string, enum: [ "true", "false" ] }
      body: { $ref: OperatorAction }
    required: [ adjustmentId, body ]
  POST /v1/operator/differences/{differenceId}/adopt/dry-run:
    properties: { differenceId: { type: string }, body: { $ref: DifferenceDecision } }
    required: [ differenceId, body ]
  POST /v1/operator/executions/{executionRef}/replay/dry-run:
    properties: { executionRef: { type: string }, body: { $ref: DecisionRequest } }
    required: [ executionRef, body ]
  POST /v1/operator/executions/{executionRef}/adopt/dry-run:
    properties: { executionRef: { type: string }, body: { $ref: AdoptRequest } }
    required: [ executionRef, body ]
read:
  POST /v1/orders:
    properties:
      "201":
        properties:
          X-Request-Id: { type: string }
          Location: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: Order }
      "202":
        properties:
          X-Request-Id: { type: string }
          Location: { type: string }
          Retry-After: { type: integer }
          body: { $ref: PendingOrder }
      status: { enum: [ "201", "202" ] }
  GET /v1/orders:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderPage } } }
      status: { enum: [ "200" ] }
  GET /v1/orders/{clientOrderId}:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Order } } }, status: { enum: [ "200" ] } }
  POST /v1/orders/{clientOrderId}/cancel:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Order } } }
      "202": { properties: { X-Request-Id: { type: string }, body: { $ref: Order } } }
      status: { enum: [ "200", "202" ] }
  POST /v1/orders/{clientOrderId}/replace:
    properties:
      "202": { properties: { X-Request-Id: { type: string }, body: { $ref: Replacement } } }
      status: { enum: [ "202" ] }
  GET /v1/orders/{clientOrderId}/events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderEventPage } } }
      status: { enum: [ "200" ] }
  POST /v1/orders/batch:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderResults } } }
      status: { enum: [ "200" ] }
  POST /v1/order-groups:
    properties:
      "201":
        properties:
          X-Request-Id: { type: string }
          Location: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: OrderGroup }
      status: { enum: [ "201" ] }
  GET /v1/order-groups:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderGroupPage } } }
      status: { enum: [ "200" ] }
  GET /v1/order-groups/{groupId}:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderGroup } } }
      status: { enum: [ "200" ] }
  POST /v1/order-groups/{groupId}/cancel:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderGroup } } }
      "202": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderGroup } } }
      status: { enum: [ "200", "202" ] }
  POST /v1/order-groups/{groupId}/exits:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: ExitChange } }
      "202":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: ExitChange } }
      status: { enum: [ "200", "202" ] }
  POST /v1/cancel-all:
    properties:
      "202": { properties: { X-Request-Id: { type: string }, body: { $ref: MassCancel } } }
      status: { enum: [ "202" ] }
  GET /v1/events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, text/event-stream: { $ref: StreamedEvent } } }
      status: { enum: [ "200" ] }
  GET /v1/margin/events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, text/event-stream: { $ref: MarginEvent } } }
      status: { enum: [ "200" ] }
  GET /v1/money/events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, text/event-stream: { $ref: MoneyEvent } } }
      status: { enum: [ "200" ] }
  GET /v1/day-events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, text/event-stream: { $ref: DayEvent } } }
      status: { enum: [ "200" ] }
  GET /v1/positions:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: PositionPage } } }
      status: { enum: [ "200" ] }
  GET /v1/positions/{symbol}:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Position } } }
      status: { enum: [ "200" ] }
  GET /v1/positions/{symbol}/venues:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: VenueQuantities } } }
      status: { enum: [ "200" ] }
  GET /v1/positions/{symbol}/history:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: PositionHistoryPage } } }
      status: { enum: [ "200" ] }
  GET /v1/profits:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: ProfitPage } } }
      status: { enum: [ "200" ] }
  POST /v1/positions/{symbol}/close:
    properties:
      "201":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: PositionClose } }
      status: { enum: [ "201" ] }
  GET /v1/fills:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: FillPage } } }
      status: { enum: [ "200" ] }
  GET /v1/balances:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: BalancePage } } }
      status: { enum: [ "200" ] }
  GET /v1/balances/{currency}/entries:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: MoneyEntryPage } } }
      status: { enum: [ "200" ] }
  GET /v1/account:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AccountSnapshot } } }
      status: { enum: [ "200" ] }
  GET /v1/order-cost:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderCost } } }
      status: { enum: [ "200" ] }
  GET /v1/margin:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Margin } } }, status: { enum: [ "200" ] } }
  GET /v1/margin/history:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: MarginHistory } } }
      status: { enum: [ "200" ] }
  GET /v1/days/{day}:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          body: { $ref: ClientDayReport }
          text/csv; charset=utf-8: { type: string }
          text/html; charset=utf-8: { type: string }
      status: { enum: [ "200" ] }
  GET /v1/months/{month}:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          body: { $ref: ClientMonthReport }
          text/csv; charset=utf-8: { type: string }
          text/html; charset=utf-8: { type: string }
      status: { enum: [ "200" ] }
  GET /v1/quotes/{symbol}:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Quote } } }, status: { enum: [ "200" ] } }
  GET /v1/quote-stream:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, text/event-stream: { $ref: Quote } } }
      status: { enum: [ "200" ] }
  GET /v1/instruments:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: InstrumentPage } } }
      status: { enum: [ "200" ] }
  GET /v1/limits/{symbol}:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AccountLimits } } }
      status: { enum: [ "200" ] }
  GET /v1/unrealised-profits:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: UnrealisedProfitPage } } }
      status: { enum: [ "200" ] }
  GET /v1/api-key:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OwnApiKey } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, text/event-stream: { $ref: StreamedEvent } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/margin/events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, text/event-stream: { $ref: MarginEvent } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/money/events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, text/event-stream: { $ref: MoneyEvent } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/day-events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, text/event-stream: { $ref: DayEvent } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/executions:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: SetAsideExecutionPage } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/executions/{executionRef}:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: SetAsideExecutionContent } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/executions/{executionRef}/replay:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Decided } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/executions/{executionRef}/adopt:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Decided } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/executions/{executionRef}/discard:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Decided } } }, status: { enum: [ "200" ] } }
  GET /v1/operator/cancel-all:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OpenOrderCount } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/cancel-all:
    properties:
      "202":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: OpenOrderCount } }
      status: { enum: [ "202" ] }
  GET /v1/operator/mass-cancels:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: MassCancels } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/mass-cancels/{massCancelId}/withdraw:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: MassCancel } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/trading-rules:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: TradingRules } } }
      status: { enum: [ "200" ] }
  PATCH /v1/operator/trading-rules:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: ChangedTradingRule }
      status: { enum: [ "200" ] }
  GET /v1/operator/plans:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Plans } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/plans:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Plan } }
      status: { enum: [ "200" ] }
  POST /v1/operator/plans/default:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: DefaultPlan } }
      status: { enum: [ "200" ] }
  GET /v1/operator/accounts-without-terms:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AccountsWithoutTerms } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/venues:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Venues } } }, status: { enum: [ "200" ] } }
  PATCH /v1/operator/venues/{venue}:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Venue } }
      status: { enum: [ "200" ] }
  POST /v1/operator/instruments:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: InstrumentList } }
      status: { enum: [ "200" ] }
  GET /v1/operator/instruments:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: InstrumentList } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/instrument-names:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: InstrumentNameList } } }
      status: { enum: [ "200" ] }
  PATCH /v1/operator/instrument-names:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: InstrumentNameList }
      status: { enum: [ "200" ] }
  GET /v1/operator/statements:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: StatementPage } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/statements:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: ImportedStatement }
      status: { enum: [ "200" ] }
  POST /v1/operator/statements/preview:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: StatementPreview } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/statements/{statementId}/withdraw:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Statement } }
      status: { enum: [ "200" ] }
  GET /v1/operator/differences:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DifferencePage } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/difference-groups:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DifferenceGroupList } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/differences/adopt:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: DecidedDifferences }
      status: { enum: [ "200" ] }
  POST /v1/operator/differences/accept:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: DecidedDifferences }
      status: { enum: [ "200" ] }
  POST /v1/operator/differences/{differenceId}/adopt:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Difference } }
      status: { enum: [ "200" ] }
  POST /v1/operator/differences/{differenceId}/accept:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Difference } }
      status: { enum: [ "200" ] }
  GET /v1/operator/adjustments:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AdjustmentPage } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/adjustments:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Adjustment } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/adjustments/{adjustmentId}/book:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Adjustment } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/adjustments/{adjustmentId}/discard:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Adjustment } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/balances:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: BalancePage } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/balances/{accountId}/{currency}:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Funds } } }, status: { enum: [ "200" ] } }
  GET /v1/operator/balances/{accountId}/{currency}/entries:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: MoneyEntryPage } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/margin:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AccountMarginPage } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/margin/history:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: MarginHistory } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/accounts/{accountId}/snapshot:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AccountSnapshot } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/margin/close-out-price:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: CloseOutPrice } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/order-cost:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderCost } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/prices:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: ValuationPrices } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/prices:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: ValuationPrice } }
      status: { enum: [ "200" ] }
  POST /v1/operator/prices/pair:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: ValuationPrice } }
      status: { enum: [ "200" ] }
  POST /v1/operator/transfers:
    properties:
      "201":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Transfer } }
      "202":
        properties: { X-Request-Id: { type: string }, Retry-After: { type: integer }, body: { $ref: PendingTransfer } }
      status: { enum: [ "201", "202" ] }
  POST /v1/operator/charges:
    properties:
      "201":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Charge } }
      "202":
        properties: { X-Request-Id: { type: string }, Retry-After: { type: integer }, body: { $ref: PendingCharge } }
      status: { enum: [ "201", "202" ] }
  GET /v1/operator/income:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Income } } }, status: { enum: [ "200" ] } }
  GET /v1/operator/exposure:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Exposure } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/commissions:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: CommissionSchedules } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/commissions:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: CommissionSchedule }
      status: { enum: [ "200" ] }
  POST /v1/operator/commissions/remove:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: CommissionRemoval }
      status: { enum: [ "200" ] }
  GET /v1/operator/commissions/report:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: CommissionReport } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/swaps:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: SwapRates } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/swaps:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: SwapRates } }
      status: { enum: [ "200" ] }
  GET /v1/operator/nights:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: NightState } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/nights:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: NightState } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/nights/{day}:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Night } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/nights/{day}:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Night } }
      status: { enum: [ "200" ] }
  GET /v1/operator/days:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DayList } } }, status: { enum: [ "200" ] } }
  GET /v1/operator/open-days:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OpenDays } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/unresolved:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Unresolved } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/days/{accountId}/{day}:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          body: { $ref: DayReport }
          text/csv; charset=utf-8: { type: string }
          text/html; charset=utf-8: { type: string }
      status: { enum: [ "200" ] }
  GET /v1/operator/months/{accountId}/{month}:
    properties:
      "200":
        properties:
          X-Request-Id: { type: string }
          body: { $ref: MonthReport }
          text/csv; charset=utf-8: { type: string }
          text/html; charset=utf-8: { type: string }
      status: { enum: [ "200" ] }
  POST /v1/operator/days/{accountId}/{day}/close:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DayReport } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/orders:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: FoundOrders } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/orders:
    properties:
      "201":
        properties:
          X-Request-Id: { type: string }
          Location: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: Order }
      "202":
        properties:
          X-Request-Id: { type: string }
          Location: { type: string }
          Retry-After: { type: integer }
          body: { $ref: PendingOrder }
      status: { enum: [ "201", "202" ] }
  GET /v1/operator/orders/{accountId}/{clientOrderId}:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderLife } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/order-count:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderCount } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/orders/{accountId}/{clientOrderId}/events:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderEventList } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/orders/{accountId}/{clientOrderId}/steps:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderStepList } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/orders/{accountId}/{clientOrderId}/runs:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: WorkflowRunList } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/orders/{accountId}/{clientOrderId}/messages:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: VenueMessages } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/orders/{accountId}/{clientOrderId}/cancel:
    properties: { "202": { properties: { X-Request-Id: { type: string }, body: { $ref: Order } } }, status: { enum: [ "202" ] } }
  POST /v1/operator/orders/{accountId}/{clientOrderId}/replace:
    properties:
      "202": { properties: { X-Request-Id: { type: string }, body: { $ref: Replacement } } }
      status: { enum: [ "202" ] }
  POST /v1/operator/orders/{accountId}/{clientOrderId}/ask:
    properties: { "202": { properties: { X-Request-Id: { type: string }, body: { $ref: Order } } }, status: { enum: [ "202" ] } }
  POST /v1/operator/orders/{accountId}/{clientOrderId}/end:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Order } }
      status: { enum: [ "200" ] }
  POST /v1/operator/orders/{accountId}/{clientOrderId}/seen:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Order } }
      status: { enum: [ "200" ] }
  GET /v1/operator/order-groups:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderGroupPage } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/order-groups:
    properties:
      "201":
        properties:
          X-Request-Id: { type: string }
          Location: { type: string }
          Idempotency-Replayed: { type: string }
          body: { $ref: OrderGroup }
      status: { enum: [ "201" ] }
  GET /v1/operator/order-groups/{accountId}/{groupId}:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderGroup } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/order-groups/{accountId}/{groupId}/cancel:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderGroup } } }
      "202": { properties: { X-Request-Id: { type: string }, body: { $ref: OrderGroup } } }
      status: { enum: [ "200", "202" ] }
  POST /v1/operator/order-groups/{accountId}/{groupId}/exits:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: ExitChange } }
      "202":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: ExitChange } }
      status: { enum: [ "200", "202" ] }
  GET /v1/operator/positions:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AllPositionsPage } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/positions/{accountId}/{symbol}:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: PositionLife } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/positions/{accountId}/{symbol}/fills:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: FillPage } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/fills:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AllFillsPage } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/profits:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AllProfitsPage } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/positions/{accountId}/{symbol}/close:
    properties:
      "201":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: PositionClose } }
      status: { enum: [ "201" ] }
  GET /v1/operator/overview:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Overview } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/lights:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: LightList } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/sources:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: SourceList } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/log:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: OperatorLog } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/risks:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: RiskList } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/allowed-quantity:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AllowedQuantity } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/accounts:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: AccountList } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/accounts:
    properties:
      "201":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: AccountState } }
      "202":
        properties:
          X-Request-Id: { type: string }
          Retry-After: { type: integer }
          Idempotency-Replayed: { type: string }
          body: { $ref: PendingAccount }
      status: { enum: [ "201", "202" ] }
  POST /v1/operator/accounts/{accountId}/close:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: AccountState } }
      "202":
        properties:
          X-Request-Id: { type: string }
          Retry-After: { type: integer }
          Idempotency-Replayed: { type: string }
          body: { $ref: PendingAccount }
      status: { enum: [ "200", "202" ] }
  POST /v1/operator/accounts/{accountId}/reopen:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: AccountState } }
      "202":
        properties:
          X-Request-Id: { type: string }
          Retry-After: { type: integer }
          Idempotency-Replayed: { type: string }
          body: { $ref: PendingAccount }
      status: { enum: [ "200", "202" ] }
  PATCH /v1/operator/accounts/{accountId}:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: AccountName } }
      status: { enum: [ "200" ] }
  GET /v1/operator/quotes:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: GateBoard } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/quotes/minutes:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: QuoteMinutes } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/quotes/closures:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: QuoteClosures } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/fix-sessions:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: FixSessionList } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/recovery:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Recovery } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/recovery/seen:
    properties:
      "200":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: Recovery } }
      status: { enum: [ "200" ] }
  POST /v1/operator/recovery/decisions:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: Recovery } } }
      status: { enum: [ "200" ] }
  GET /v1/operator/api-keys:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: ApiKeyList } } }
      status: { enum: [ "200" ] }
  POST /v1/operator/api-keys:
    properties:
      "201":
        properties: { X-Request-Id: { type: string }, Idempotency-Replayed: { type: string }, body: { $ref: CreatedApiKey } }
      status: { enum: [ "201" ] }
  POST /v1/operator/api-keys/{keyId}/revoke:
    properties:
      "200": { properties: { X-Request-Id: { type: string }, body: { $ref: ApiKeyList } } }
      status: { enum: [ "200" ] }
  PATCH /v1/operator/trading-rules/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  PATCH /v1/operator/venues/{venue}/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/plans/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/plans/default/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/instruments/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/prices/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/prices/pair/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/swaps/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/nights/{day}/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/transfers/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/charges/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/adjustments/{adjustmentId}/book/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/differences/{differenceId}/adopt/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/executions/{executionRef}/replay/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
  POST /v1/operator/executions/{executionRef}/adopt/dry-run:
    properties: { "200": { properties: { X-Request-Id: { type: string }, body: { $ref: DryRun } } }, status: { enum: [ "200" ] } }
known:
  POST /v1/orders:
    - MALFORMED_JSON
    - IDEMPOTENCY_KEY_MISMATCH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - NO_QUOTE
    - STALE_QUOTE
    - STALE_AT_SOURCE
    - SUSPECT_QUOTE
    - CLOCK_OFFSET
    - EXPIRED
    - EXPIRE_AT_PASSED
    - ABANDONED
    - INVALID_FOR_SYMBOL
    - LIMIT_EXCEEDED
    - REDUCE_ONLY
    - TRADING_HALTED
    - VENUE_UNAVAILABLE
    - VENUE_REQUIRED
    - INSUFFICIENT_FUNDS
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - OVERLOADED
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/orders:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/orders/{clientOrderId}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/orders/{clientOrderId}/cancel:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - ORDER_NOT_CANCELLABLE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/orders/{clientOrderId}/replace:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - REPLACE_REFUSED
    - REPLACE_PENDING
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - REPLACE_ID_REUSED
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - OVERLOADED
    - GATE_UNAVAILABLE
    - TEMPORAL_UNAVAILABLE
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/orders/{clientOrderId}/events:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/orders/batch:
    - MALFORMED_JSON
    - IDEMPOTENCY_KEY_MISMATCH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/order-groups:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - NO_QUOTE
    - STALE_QUOTE
    - STALE_AT_SOURCE
    - SUSPECT_QUOTE
    - CLOCK_OFFSET
    - EXPIRED
    - EXPIRE_AT_PASSED
    - ABANDONED
    - INVALID_FOR_SYMBOL
    - LIMIT_EXCEEDED
    - REDUCE_ONLY
    - TRADING_HALTED
    - VENUE_UNAVAILABLE
    - VENUE_REQUIRED
    - INSUFFICIENT_FUNDS
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - TEMPORAL_UNAVAILABLE
    - OVERLOADED
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/order-groups:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/order-groups/{groupId}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/order-groups/{groupId}/cancel:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - ORDER_NOT_CANCELLABLE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/order-groups/{groupId}/exits:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - NO_QUOTE
    - STALE_QUOTE
    - STALE_AT_SOURCE
    - SUSPECT_QUOTE
    - CLOCK_OFFSET
    - REPLACE_REFUSED
    - INVALID_FOR_SYMBOL
    - REDUCE_ONLY
    - TRADING_HALTED
    - VENUE_UNAVAILABLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - OVERLOADED
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/cancel-all:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/events:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/margin/events:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/money/events:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/day-events:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/positions:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/positions/{symbol}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - POSITION_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/positions/{symbol}/venues:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - POSITION_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/positions/{symbol}/history:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - POSITION_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/profits:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/positions/{symbol}/close:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - NO_QUOTE
    - STALE_QUOTE
    - STALE_AT_SOURCE
    - SUSPECT_QUOTE
    - CLOCK_OFFSET
    - INVALID_FOR_SYMBOL
    - REDUCE_ONLY
    - TRADING_HALTED
    - VENUE_UNAVAILABLE
    - VENUE_REQUIRED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - OVERLOADED
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/fills:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/balances:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/balances/{currency}/entries:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/account:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/order-cost:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/margin:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/margin/history:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/days/{day}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/months/{month}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/quotes/{symbol}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/quote-stream:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/instruments:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/limits/{symbol}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/unrealised-profits:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/api-key:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/events:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/margin/events:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/money/events:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/day-events:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/executions:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/executions/{executionRef}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - EXECUTION_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/executions/{executionRef}/replay:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - EXECUTION_NOT_FOUND
    - ALREADY_DECIDED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/executions/{executionRef}/adopt:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - EXECUTION_NOT_FOUND
    - ALREADY_DECIDED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/executions/{executionRef}/discard:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - EXECUTION_NOT_FOUND
    - ALREADY_DECIDED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/cancel-all:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/cancel-all:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/mass-cancels:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/mass-cancels/{massCancelId}/withdraw:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - NOT_FOUND
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/trading-rules:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  PATCH /v1/operator/trading-rules:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/plans:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/plans:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/plans/default:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/accounts-without-terms:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/venues:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  PATCH /v1/operator/venues/{venue}:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/instruments:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/instruments:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/instrument-names:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  PATCH /v1/operator/instrument-names:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/statements:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/statements:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/statements/preview:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/statements/{statementId}/withdraw:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - STATEMENT_NOT_FOUND
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/differences:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/difference-groups:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/differences/adopt:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/differences/accept:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/differences/{differenceId}/adopt:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - DIFFERENCE_NOT_FOUND
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/differences/{differenceId}/accept:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - DIFFERENCE_NOT_FOUND
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/adjustments:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/adjustments:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/adjustments/{adjustmentId}/book:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ADJUSTMENT_NOT_FOUND
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/adjustments/{adjustmentId}/discard:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ADJUSTMENT_NOT_FOUND
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/balances:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/balances/{accountId}/{currency}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/balances/{accountId}/{currency}/entries:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/margin:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/margin/history:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/accounts/{accountId}/snapshot:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/margin/close-out-price:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/order-cost:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/prices:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/prices:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/prices/pair:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/transfers:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - INSUFFICIENT_FUNDS
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - TRANSFER_ID_REUSED
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/charges:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - TRANSFER_ID_REUSED
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/income:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/exposure:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/commissions:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/commissions:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/commissions/remove:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/commissions/report:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/swaps:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/swaps:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/nights:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/nights:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/nights/{day}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/nights/{day}:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/days:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/open-days:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/unresolved:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/days/{accountId}/{day}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/months/{accountId}/{month}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/days/{accountId}/{day}/close:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/orders:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/orders:
    - MALFORMED_JSON
    - IDEMPOTENCY_KEY_MISMATCH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - NO_QUOTE
    - STALE_QUOTE
    - STALE_AT_SOURCE
    - SUSPECT_QUOTE
    - CLOCK_OFFSET
    - EXPIRED
    - EXPIRE_AT_PASSED
    - ABANDONED
    - INVALID_FOR_SYMBOL
    - LIMIT_EXCEEDED
    - REDUCE_ONLY
    - TRADING_HALTED
    - VENUE_UNAVAILABLE
    - VENUE_REQUIRED
    - INSUFFICIENT_FUNDS
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - OVERLOADED
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/orders/{accountId}/{clientOrderId}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/order-count:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/orders/{accountId}/{clientOrderId}/events:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/orders/{accountId}/{clientOrderId}/steps:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/orders/{accountId}/{clientOrderId}/runs:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/orders/{accountId}/{clientOrderId}/messages:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/orders/{accountId}/{clientOrderId}/cancel:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - ORDER_NOT_CANCELLABLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/orders/{accountId}/{clientOrderId}/replace:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - REPLACE_REFUSED
    - REPLACE_PENDING
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - REPLACE_ID_REUSED
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - OVERLOADED
    - GATE_UNAVAILABLE
    - TEMPORAL_UNAVAILABLE
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/orders/{accountId}/{clientOrderId}/ask:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/orders/{accountId}/{clientOrderId}/end:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/orders/{accountId}/{clientOrderId}/seen:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/order-groups:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/order-groups:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - NO_QUOTE
    - STALE_QUOTE
    - STALE_AT_SOURCE
    - SUSPECT_QUOTE
    - CLOCK_OFFSET
    - EXPIRED
    - EXPIRE_AT_PASSED
    - ABANDONED
    - INVALID_FOR_SYMBOL
    - LIMIT_EXCEEDED
    - REDUCE_ONLY
    - TRADING_HALTED
    - VENUE_UNAVAILABLE
    - VENUE_REQUIRED
    - INSUFFICIENT_FUNDS
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - TEMPORAL_UNAVAILABLE
    - OVERLOADED
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/order-groups/{accountId}/{groupId}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/order-groups/{accountId}/{groupId}/cancel:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - ORDER_NOT_CANCELLABLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/order-groups/{accountId}/{groupId}/exits:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ORDER_NOT_FOUND
    - NO_QUOTE
    - STALE_QUOTE
    - STALE_AT_SOURCE
    - SUSPECT_QUOTE
    - CLOCK_OFFSET
    - REPLACE_REFUSED
    - INVALID_FOR_SYMBOL
    - REDUCE_ONLY
    - TRADING_HALTED
    - VENUE_UNAVAILABLE
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - OVERLOADED
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/positions:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/positions/{accountId}/{symbol}:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - POSITION_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/positions/{accountId}/{symbol}/fills:
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - POSITION_NOT_FOUND
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/fills:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/profits:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/positions/{accountId}/{symbol}/close:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - NO_QUOTE
    - STALE_QUOTE
    - STALE_AT_SOURCE
    - SUSPECT_QUOTE
    - CLOCK_OFFSET
    - INVALID_FOR_SYMBOL
    - REDUCE_ONLY
    - TRADING_HALTED
    - VENUE_UNAVAILABLE
    - VENUE_REQUIRED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - OVERLOADED
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/overview:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/lights:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/sources:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/log:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/risks:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/allowed-quantity:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - GATE_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/accounts:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/accounts:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/accounts/{accountId}/close:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/accounts/{accountId}/reopen:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  PATCH /v1/operator/accounts/{accountId}:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/quotes:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - GATE_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/quotes/minutes:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/quotes/closures:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/fix-sessions:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/recovery:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/recovery/seen:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/recovery/decisions:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  GET /v1/operator/api-keys:
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/api-keys:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ALREADY_DECIDED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - IDEMPOTENCY_KEY_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/api-keys/{keyId}/revoke:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - API_KEY_NOT_FOUND
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  PATCH /v1/operator/trading-rules/dry-run:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  PATCH /v1/operator/venues/{venue}/dry-run:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/plans/dry-run:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/plans/default/dry-run:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/instruments/dry-run:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/prices/dry-run:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/prices/pair/dry-run:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/swaps/dry-run:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/nights/{day}/dry-run:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - CHANGED_MEANWHILE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/transfers/dry-run:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - INSUFFICIENT_FUNDS
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - TRANSFER_ID_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - GATE_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/charges/dry-run:
    - MALFORMED_JSON
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - NOT_PERMITTED
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - TRANSFER_ID_REUSED
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/adjustments/{adjustmentId}/book/dry-run:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - ADJUSTMENT_NOT_FOUND
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/differences/{differenceId}/adopt/dry-run:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - DIFFERENCE_NOT_FOUND
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/executions/{executionRef}/replay/dry-run:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - EXECUTION_NOT_FOUND
    - ALREADY_DECIDED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
  POST /v1/operator/executions/{executionRef}/adopt/dry-run:
    - MALFORMED_JSON
    - INVALID_PATH
    - INVALID_REQUEST
    - UNAUTHENTICATED
    - OPERATOR_ONLY
    - NOT_PERMITTED
    - EXECUTION_NOT_FOUND
    - ALREADY_DECIDED
    - DECISION_IMPOSSIBLE
    - PAYLOAD_TOO_LARGE
    - UNSUPPORTED_MEDIA_TYPE
    - RATE_LIMITED
    - INTERNAL
    - ORDERS_MISSING
    - TEMPORAL_UNAVAILABLE
    - DATABASE_UNAVAILABLE
    - DEADLINE_EXCEEDED
definitions:
  OrderRequest:
    type: object
    properties:
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      type: { type: string, enum: [ market, limit ] }
      limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
      expireAt: { type: string, format: date-time }
      reduceOnly: { type: boolean }
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
    required: [ clientOrderId, symbol, side, quantity, type, timeInForce ]
  ReplaceRequest:
    type: object
    properties:
      replaceId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ replaceId ]
  OrderBatch:
    type: object
    properties: { orders: { minItems: 1, maxItems: 100, type: array, items: { $ref: OrderRequest } } }
    required: [ orders ]
  OrderGroupRequest:
    type: object
    properties:
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      entry:
        type: object
        properties:
          type: { type: string, enum: [ market, limit ] }
          limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
          expireAt: { type: string, format: date-time }
        required: [ type, timeInForce ]
      stopLoss:
        type: object
        properties:
          stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          trailingDistance: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          trailingStep: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
        required: [ stopPrice ]
      takeProfit:
        type: object
        properties: { limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" } }
        required: [ limitPrice ]
      twap:
        type: object
        properties:
          slices: { type: integer, minimum: 2, maximum: 1000 }
          intervalSeconds: { type: integer, minimum: 1, maximum: 86400 }
          limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          reduceOnly: { type: boolean }
        required: [ slices, intervalSeconds ]
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
    required: [ groupId, symbol, side, quantity ]
  ExitChangeRequest:
    type: object
    properties:
      changeId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      stopLoss:
        anyOf:
          - type: object
            properties:
              stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
              limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
              trailingDistance: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
              trailingStep: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
            required: [ stopPrice ]
          - { type: "null" }
      takeProfit:
        anyOf:
          - type: object
            properties: { limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" } }
            required: [ limitPrice ]
          - { type: "null" }
    required: [ changeId ]
  MassCancelRequest:
    type: object
    properties:
      cancelId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
    required: [ cancelId ]
  PositionCloseRequest:
    type: object
    properties:
      closeId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      cancelOrders: { type: boolean }
    required: [ closeId ]
  DecisionRequest:
    type: object
    properties: { reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 } }
    required: [ reason ]
  AdoptRequest:
    type: object
    properties:
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
      order:
        type: object
        properties:
          accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
          clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
        required: [ accountId, clientOrderId ]
    required: [ reason ]
  CancelAllRequest:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      keepReducing: { type: boolean }
      acceptedBefore: { type: string, format: date-time }
      untilResumed: { type: boolean }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ reason ]
  OperatorAction:
    type: object
    properties: { reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 } }
    required: [ reason ]
  TradingRuleChange:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      state: { type: string, enum: [ ACTIVE, REDUCE_ONLY, HALTED ] }
      maxOrderQuantity: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxOrderValue: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      valueCurrency: { anyOf: [ { type: string, pattern: "^[A-Z0-9]{2,10}$" }, { type: "null" } ] }
      maxPriceDistance: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxPriceDifference: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxOpenQuantity: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxPosition: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxOpenOrders: { anyOf: [ { type: integer, minimum: 1, maximum: 1000000 }, { type: "null" } ] }
      venues:
        anyOf: [ { minItems: 1, type: array, items: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" } }, { type: "null" } ]
      plan: { anyOf: [ { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }, { type: "null" } ] }
      funds: { anyOf: [ { type: string, enum: [ cash ] }, { type: "null" } ] }
      reservePercent: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      stopWithdrawals: { anyOf: [ { type: string, enum: [ always, while_negative ] }, { type: "null" } ] }
      margin: { anyOf: [ { type: string, pattern: "^[A-Z0-9]{2,10}$" }, { type: "null" } ] }
      closeOut: { type: boolean }
      marginPrice: { anyOf: [ { type: string, enum: [ higher ] }, { type: "null" } ] }
      marginRate: { type: [ string, "null" ] }
      marginCheck: { anyOf: [ { type: string, enum: [ strict ] }, { type: "null" } ] }
      minMarginRate: { type: [ string, "null" ] }
      allowCloseOut: { type: boolean }
      exception: { type: boolean }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
      note: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ reason ]
  PlanChange:
    type: object
    properties:
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      margin: { anyOf: [ { type: string, pattern: "^[A-Z0-9]{2,10}$" }, { type: "null" } ] }
      closeOut: { type: boolean }
      marginPrice: { anyOf: [ { type: string, enum: [ higher ] }, { type: "null" } ] }
      marginCheck: { anyOf: [ { type: string, enum: [ strict ] }, { type: "null" } ] }
      funds: { anyOf: [ { type: string, enum: [ cash ] }, { type: "null" } ] }
      reservePercent: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      stopWithdrawals: { anyOf: [ { type: string, enum: [ always, while_negative ] }, { type: "null" } ] }
      maxOrderQuantity: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxOrderValue: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxPriceDistance: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxPriceDifference: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxOpenQuantity: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxPosition: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      maxOpenOrders: { anyOf: [ { type: integer, minimum: 1, maximum: 1000000 }, { type: "null" } ] }
      valueCurrency: { anyOf: [ { type: string, pattern: "^[A-Z0-9]{2,10}$" }, { type: "null" } ] }
      negativeBalance: { anyOf: [ { type: string, enum: [ write-off ] }, { type: "null" } ] }
      symbols:
        minItems: 1
        maxItems: 1000
        type: array
        items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      minMarginRate: { type: [ string, "null" ] }
      convert: { anyOf: [ { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }, { type: "null" } ] }
      decimals: { type: integer, minimum: 0, maximum: 18 }
      allowCloseOut: { type: boolean }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ plan, reason ]
  DefaultPlanRequest:
    type: object
    properties:
      plan: { anyOf: [ { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }, { type: "null" } ] }
      existing: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      allowCloseOut: { type: boolean }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ plan, reason ]
  VenueChange:
    type: object
    properties:
      state: { type: string, enum: [ ACTIVE, REDUCE_ONLY, HALTED ] }
      stopOrders: { type: boolean }
      allowCloseOut: { type: boolean }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
      note: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ reason ]
  InstrumentDefinition:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      baseCurrency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      quoteCurrency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      lotSize: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      tickSize: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      minQuantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      maxQuantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      tradingHours: { type: string }
      timeZone: { type: string }
      venueSymbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      calendar: { type: string, pattern: "^[A-Za-z0-9_-]{1,32}$" }
      stopOrders: { type: string, enum: [ stop, stop_limit, stop stop_limit ] }
      multiplier: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      settlement: { type: string, enum: [ full, spot, profit, none ] }
      moneyDecimals: { type: string, pattern: "^(\\d|1[0-8])$" }
      marginRate: { type: string }
      maintenanceRate: { type: string }
      minMargin: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      allowCloseOut: { type: boolean }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ symbol, baseCurrency, quoteCurrency, lotSize, tickSize, minQuantity, maxQuantity, reason ]
  InstrumentNameChange:
    type: object
    properties:
      names: { maxItems: 10000, type: array, items: { $ref: InstrumentName } }
      removed:
        maxItems: 10000
        type: array
        items:
          type: object
          properties:
            source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
            name: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
          required: [ name ]
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ reason ]
  InstrumentName:
    type: object
    properties:
      source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      name: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      unit: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      quantityStep: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      priceStep: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ name, symbol ]
  ImportStatementRequest:
    type: object
    properties:
      source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      name: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      content: { type: string, minLength: 1 }
      contentEncoding: { type: string, enum: [ text, base64 ] }
      format: { $ref: StatementFormat }
      answers: { $ref: StatementFormat }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
      confirm: { type: boolean }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ source, name, content ]
  StatementFormat:
    type: object
    properties:
      encoding: { type: string }
      timeZone: { type: string }
      dateOrder: { type: string, enum: [ day-first, month-first, year-first ] }
      decimalSign: { type: string, enum: [ ., "," ] }
      signedQuantities: { type: boolean }
      accounts:
        anyOf:
          - { type: string, const: all }
          - { minItems: 1, type: array, items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" } }
      omnibus: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      orderIdAlphabet: { type: string, minLength: 10 }
      compareMoney: { type: boolean }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      balanceTolerance: { type: string, pattern: "^\\d{1,20}(?:\\.\\d{1,18})?$" }
      feeSign: { type: string, enum: [ negative, positive ] }
      chargeSign: { type: string, enum: [ negative, positive ] }
      priceSign: { type: string, enum: [ price, payment ] }
      pricePer: { type: string, enum: [ unit, contract ] }
      totalsMayDiffer: { type: boolean }
      skipLines: { maxItems: 1000, type: array, items: { type: integer, minimum: 1 } }
      delimiter: { type: string, minLength: 1, maxLength: 1 }
      columns:
        type: object
        propertyNames:
          type: string
          enum:
            - executionId
            - accountId
            - clientOrderId
            - symbol
            - side
            - quantity
            - price
            - executedAt
            - busted
            - position
            - timeOfDay
            - kind
            - codes
            - cancels
            - closedAt
            - closePrice
            - fee
            - feeCurrency
            - financing
            - amount
            - currency
            - balance
        additionalProperties: { type: string }
      constants:
        type: object
        propertyNames:
          type: string
          enum:
            - executionId
            - accountId
            - clientOrderId
            - symbol
            - side
            - quantity
            - price
            - executedAt
            - busted
            - position
            - timeOfDay
            - kind
            - codes
            - cancels
            - closedAt
            - closePrice
            - fee
            - feeCurrency
            - financing
            - amount
            - currency
            - balance
        additionalProperties: { type: string }
      values:
        type: object
        propertyNames:
          type: string
          enum:
            - executionId
            - accountId
            - clientOrderId
            - symbol
            - side
            - quantity
            - price
            - executedAt
            - busted
            - position
            - timeOfDay
            - kind
            - codes
            - cancels
            - closedAt
            - closePrice
            - fee
            - feeCurrency
            - financing
            - amount
            - currency
            - balance
        additionalProperties: { type: object, propertyNames: { type: string }, additionalProperties: { type: string } }
  PreviewStatementRequest:
    type: object
    properties:
      source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      content: { type: string, minLength: 1 }
      contentEncoding: { type: string, enum: [ text, base64 ] }
      format: { $ref: StatementFormat }
      answers: { $ref: StatementFormat }
    required: [ content ]
  WithdrawStatementRequest:
    type: object
    properties: { reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 } }
    required: [ reason ]
  DifferencesDecision:
    type: object
    properties:
      ids: { minItems: 1, maxItems: 100, type: array, items: { type: string, maxLength: 18 } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
      proposedAt:
        type: object
        propertyNames: { type: string }
        additionalProperties: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
    required: [ ids, reason ]
  DifferenceDecision:
    type: object
    properties:
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
      proposedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      kind: { type: string, enum: [ OPENING_BALANCE, TRANSFER, FEE, OTHER ] }
      price: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      order:
        type: object
        properties:
          accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
          clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
        required: [ accountId, clientOrderId ]
      alsoBookedAs: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
    required: [ reason ]
  AdjustmentRequest:
    type: object
    properties:
      id: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._:-]{0,127}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      kind: { type: string, enum: [ OPENING_BALANCE, TRANSFER, FEE, SPLIT, RENAMING, OTHER ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      price: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      ratio: { type: string, pattern: "^[1-9]\\d{0,8}:[1-9]\\d{0,8}$" }
      lotSize: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      newSymbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      at: { type: string, format: date-time }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ id, accountId, symbol, kind, reason ]
  PriceRequest:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      allowCloseOut: { type: boolean }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
      price: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ symbol, reason, price ]
  PairRequest:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      allowCloseOut: { type: boolean }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ symbol, reason ]
  TransferRequest:
    type: object
    properties:
      transferId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      kind: { type: string, enum: [ DEPOSIT, WITHDRAWAL, TRANSFER, CORRECTION ] }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      toAccountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      amount: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      allowCloseOut: { type: boolean }
      refuseDuplicate: { type: boolean }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ transferId, kind, accountId, currency, amount, reason ]
  ChargeRequest:
    type: object
    properties:
      chargeId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      kind: { type: string, enum: [ FEE, FINANCING, DIVIDEND, TAX, OTHER ] }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      debit: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      credit: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      allowCloseOut: { type: boolean }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ chargeId, kind, accountId, currency, reason ]
  CommissionScheduleRequest:
    type: object
    properties:
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      perUnit: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      percent: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      minimum: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      decimals: { type: integer, minimum: 0, maximum: 18 }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ reason ]
  CommissionRemovalRequest:
    type: object
    properties:
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ reason ]
  SwapImport:
    type: object
    properties:
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      from:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      rates: { minItems: 1, maxItems: 20000, type: array, items: { $ref: SwapTerms } }
      allowHigh: { type: boolean }
      allowCloseOut: { type: boolean }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ rates, reason ]
  SwapTerms:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      daysPerYear: { type: integer, minimum: 250, maximum: 366 }
      tripleDay: { type: string, enum: [ Mon, Tue, Wed, Thu, Fri ] }
      long: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      short: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      pointSize: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ long, short ]
  NightRun: { type: object, properties: { accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" } } }
  ClosingPricesRequest:
    type: object
    properties:
      prices: { minItems: 1, maxItems: 20000, type: array, items: { $ref: GivenClosingPrice } }
      allowFar: { type: boolean }
      allowCloseOut: { type: boolean }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ prices, reason ]
  GivenClosingPrice:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      price: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ symbol, price ]
  OperatorOrderRequest:
    type: object
    properties:
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      type: { type: string, enum: [ market, limit ] }
      limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
      expireAt: { type: string, format: date-time }
      reduceOnly: { type: boolean }
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ clientOrderId, symbol, side, quantity, type, timeInForce, accountId, reason ]
  OperatorReplaceRequest:
    type: object
    properties:
      replaceId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ replaceId, reason ]
  OrderSeen:
    type: object
    properties:
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
      attention: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{0,1000}$" }
    required: [ reason ]
  OperatorOrderGroupRequest:
    type: object
    properties:
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      entry:
        type: object
        properties:
          type: { type: string, enum: [ market, limit ] }
          limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
          expireAt: { type: string, format: date-time }
        required: [ type, timeInForce ]
      stopLoss:
        type: object
        properties:
          stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          trailingDistance: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          trailingStep: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
        required: [ stopPrice ]
      takeProfit:
        type: object
        properties: { limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" } }
        required: [ limitPrice ]
      twap:
        type: object
        properties:
          slices: { type: integer, minimum: 2, maximum: 1000 }
          intervalSeconds: { type: integer, minimum: 1, maximum: 86400 }
          limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
          reduceOnly: { type: boolean }
        required: [ slices, intervalSeconds ]
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ groupId, symbol, side, quantity, accountId, reason ]
  OperatorExitChangeRequest:
    type: object
    properties:
      changeId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      stopLoss:
        anyOf:
          - type: object
            properties:
              stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
              limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
              trailingDistance: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
              trailingStep: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
            required: [ stopPrice ]
          - { type: "null" }
      takeProfit:
        anyOf:
          - type: object
            properties: { limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" } }
            required: [ limitPrice ]
          - { type: "null" }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ changeId, reason ]
  OperatorPositionCloseRequest:
    type: object
    properties:
      closeId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      cancelOrders: { type: boolean }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ closeId, reason ]
  AccountOpening:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      displayName: { type: string, minLength: 1, maxLength: 100 }
      existing: { type: boolean }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ accountId, reason ]
  AccountChange:
    type: object
    properties:
      displayName: { anyOf: [ { type: string, minLength: 1, maxLength: 100 }, { type: "null" } ] }
      expected: { type: object, propertyNames: { type: string } }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ displayName, reason ]
  LostActionDecision:
    type: object
    properties:
      number: { type: integer }
      decision: { type: string, enum: [ apply, dismiss ] }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ number, decision, reason ]
  NewApiKey:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      scope: { type: string, enum: [ read, observer, cancel, trade ] }
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      days: { type: integer, minimum: 1, maximum: 3650 }
      allowCloseOut: { type: boolean }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
    required: [ accountId, scope, reason ]
  Order:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      type: { type: string, enum: [ market, limit ] }
      limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
      expireAt: { type: string, format: date-time }
      reduceOnly: { type: boolean }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      role: { type: string, enum: [ entry, stopLoss, takeProfit, slice ] }
      closeOut: { type: boolean }
      status:
        type: string
        enum: [ PENDING_NEW, NEW, UNACKNOWLEDGED, PARTIALLY_FILLED, FILLED, CANCELLED, REJECTED, EXPIRED, REFUSED ]
      refusalCode: { type: string }
      cumulativeQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      overfilled: { type: boolean }
      attention: { type: [ string, "null" ] }
      cancelRequestedAt: { type: string, format: date-time }
      cancelRejections: { type: integer, minimum: 1 }
      replacement: { $ref: Replacement }
      rejectionReason: { type: string }
      expiryReason: { type: string }
      venueOrderId: { type: string }
      acceptedAt: { type: string, format: date-time }
      updatedAt: { type: string, format: date-time }
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      routedBy: { type: string, enum: [ request, position, rule, failover ] }
    required:
      - accountId
      - clientOrderId
      - symbol
      - side
      - quantity
      - type
      - timeInForce
      - status
      - cumulativeQuantity
      - averagePrice
      - overfilled
      - attention
      - acceptedAt
      - updatedAt
  Replacement:
    type: object
    properties:
      replaceId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      status: { type: string, enum: [ REFUSED, PENDING, REPLACED, REJECTED, UNSENT, UNANSWERED ] }
      reason: { type: string }
    required: [ replaceId, status ]
  PendingOrder:
    type: object
    properties:
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      outcome: { type: string, const: pending }
      detail: { type: string }
    required: [ clientOrderId, outcome, detail ]
  OrderPage:
    type: object
    properties: { orders: { type: array, items: { $ref: Order } }, nextCursor: { type: [ string, "null" ] } }
    required: [ orders, nextCursor ]
  OrderEventPage:
    type: object
    properties: { events: { type: array, items: { $ref: OrderEvent } }, nextCursor: { type: [ string, "null" ] } }
    required: [ events, nextCursor ]
  OrderEvent:
    type: object
    properties:
      sequence: { type: integer, exclusiveMinimum: 0 }
      type: { type: string }
      detail: { type: object, propertyNames: { type: string } }
      recordedAt: { type: string, format: date-time }
    required: [ sequence, type, detail, recordedAt ]
  OrderResults:
    type: object
    properties: { results: { type: array, items: { $ref: OrderResult } } }
    required: [ results ]
  OrderResult: { anyOf: [ { $ref: OrderResultCase1 }, { $ref: OrderResultCase2 }, { $ref: OrderResultCase3 } ] }
  OrderResultHeaders:
    type: object
    properties:
      Location: { type: string }
      Idempotency-Replayed: { type: string, const: "true" }
      Retry-After: { type: string }
      RateLimit-Policy: { type: string }
      RateLimit: { type: string }
  OrderGroup:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      entry:
        type: object
        properties:
          type: { type: string, enum: [ market, limit ] }
          limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
          expireAt: { type: string, format: date-time }
        required: [ type, timeInForce ]
      stopLoss:
        type: object
        properties:
          stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          trailingDistance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          trailingStep: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
        required: [ stopPrice ]
      takeProfit:
        type: object
        properties: { limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
        required: [ limitPrice ]
      exitChanges: { $ref: ExitChanges }
      twap:
        type: object
        properties:
          slices: { type: integer }
          intervalSeconds: { type: integer }
          limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          reduceOnly: { type: boolean }
        required: [ slices, intervalSeconds ]
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      currentPrices:
        type: object
        properties:
          entry: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          stopLoss: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          takeProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      status: { type: string, enum: [ WAITING, OPEN, DONE, CANCELLED, EXPIRED, REJECTED, REFUSED ] }
      filledQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      openQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      protectedQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      unprotectedQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      attention: { type: [ string, "null" ] }
      nextStep: { type: string }
      cancelRequestedAt: { type: string, format: date-time }
      acceptedAt: { type: string, format: date-time }
      updatedAt: { type: string, format: date-time }
      orders: { type: array, items: { $ref: Order } }
    required:
      - accountId
      - groupId
      - symbol
      - side
      - quantity
      - status
      - filledQuantity
      - openQuantity
      - protectedQuantity
      - attention
      - acceptedAt
      - updatedAt
      - orders
  ExitChanges:
    type: object
    properties: { stopLoss: { $ref: ExitChangeProgress }, takeProfit: { $ref: ExitChangeProgress } }
  ExitChangeProgress:
    type: object
    properties: { changeId: { type: string }, status: { type: string, enum: [ PENDING, DONE, REFUSED ] } }
    required: [ changeId, status ]
  OrderGroupPage:
    type: object
    properties: { groups: { type: array, items: { $ref: OrderGroupOutline } }, nextCursor: { type: [ string, "null" ] } }
    required: [ groups, nextCursor ]
  OrderGroupOutline:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      entry:
        type: object
        properties:
          type: { type: string, enum: [ market, limit ] }
          limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
          expireAt: { type: string, format: date-time }
        required: [ type, timeInForce ]
      stopLoss:
        type: object
        properties:
          stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          trailingDistance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          trailingStep: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
        required: [ stopPrice ]
      takeProfit:
        type: object
        properties: { limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
        required: [ limitPrice ]
      exitChanges: { $ref: ExitChanges }
      twap:
        type: object
        properties:
          slices: { type: integer }
          intervalSeconds: { type: integer }
          limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          reduceOnly: { type: boolean }
        required: [ slices, intervalSeconds ]
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      currentPrices:
        type: object
        properties:
          entry: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          stopLoss: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          takeProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      status: { type: string, enum: [ WAITING, OPEN, DONE, CANCELLED, EXPIRED, REJECTED, REFUSED ] }
      filledQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      openQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      protectedQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      unprotectedQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      attention: { type: [ string, "null" ] }
      nextStep: { type: string }
      cancelRequestedAt: { type: string, format: date-time }
      acceptedAt: { type: string, format: date-time }
      updatedAt: { type: string, format: date-time }
    required:
      - accountId
      - groupId
      - symbol
      - side
      - quantity
      - status
      - filledQuantity
      - openQuantity
      - protectedQuantity
      - attention
      - acceptedAt
      - updatedAt
  ExitChange:
    type: object
    properties:
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      changeId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      stopLoss:
        anyOf:
          - type: object
            properties:
              stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
              limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
              trailingDistance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
              trailingStep: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            required: [ stopPrice ]
          - { type: "null" }
      takeProfit:
        anyOf:
          - type: object
            properties: { limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
            required: [ limitPrice ]
          - { type: "null" }
    required: [ groupId, changeId ]
  MassCancel:
    type: object
    properties:
      massCancelId: { type: string, pattern: "^[1-9]\\d{0,17}$" }
      cancelId: { type: string }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      keepReducing: { type: boolean }
      untilResumed: { type: boolean }
      acceptedBefore: { type: string, format: date-time }
      requested: { type: integer }
      confirmed: { type: integer }
      stillOpen: { type: integer }
      requestedAt: { type: string, format: date-time }
      endedAt: { type: string, format: date-time }
      withdrawnBy: { type: string }
    required: [ requested, confirmed, stillOpen, requestedAt ]
  StreamedEvent:
    type: object
    properties:
      number: { type: integer, exclusiveMinimum: 0 }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      sequence: { type: integer, exclusiveMinimum: 0 }
      type: { type: string }
      detail: { type: object, propertyNames: { type: string } }
      recordedAt: { type: string, format: date-time }
    required: [ number, accountId, clientOrderId, symbol, side, sequence, type, detail, recordedAt ]
  MarginEvent:
    type: object
    properties:
      number: { type: integer, exclusiveMinimum: 0 }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      recordedAt: { type: string, format: date-time }
      type: { type: string, const: MARGIN_CHANGED }
      detail:
        type: object
        properties:
          level: { type: string, enum: [ OK, MARGIN_CALL, CLOSE_OUT ] }
          previousLevel: { type: string, enum: [ OK, MARGIN_CALL, CLOSE_OUT ] }
          currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
          equity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
          initialMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
          maintenanceMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
        required: [ level, previousLevel, currency, equity, initialMargin, maintenanceMargin ]
    required: [ number, accountId, recordedAt, type, detail ]
  MoneyEvent:
    type: object
    properties:
      number: { type: integer, exclusiveMinimum: 0 }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      sequence: { type: integer, exclusiveMinimum: 0 }
      amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      balance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      kind:
        type: string
        enum:
          - FILL
          - BUST
          - CORRECT
          - ADJUSTMENT
          - RESTATEMENT
          - FEE
          - FINANCING
          - DIVIDEND
          - TAX
          - OTHER
          - CONVERSION
          - DEPOSIT
          - WITHDRAWAL
          - TRANSFER
          - CORRECTION
      source: { type: [ string, "null" ] }
      reference: { type: string }
      symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
      occurredAt: { type: string, format: date-time }
      recordedAt: { type: string, format: date-time }
    required:
      - number
      - accountId
      - currency
      - sequence
      - amount
      - balance
      - kind
      - source
      - reference
      - symbol
      - occurredAt
      - recordedAt
  DayEvent:
    type: object
    properties:
      number: { type: integer, exclusiveMinimum: 0 }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      statementId: { type: string }
      month: { type: string, pattern: "^[12]\\d{3}-(0[1-9]|1[0-2])$" }
      reissued: { type: boolean }
    required: [ number, accountId, day, statementId ]
  PositionPage:
    type: object
    properties: { positions: { type: array, items: { $ref: Position } }, nextCursor: { type: [ string, "null" ] } }
    required: [ positions, nextCursor ]
  Position:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      multiplier: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      updatedAt: { type: string, format: date-time }
      exits: { type: array, items: { $ref: PositionExits } }
      hasMoreExits: { type: boolean }
    required: [ accountId, symbol, quantity, averagePrice, realisedProfit, updatedAt ]
  PositionExits:
    type: object
    properties:
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      openQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      stopLoss:
        type: object
        properties:
          stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          trailingDistance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          trailingStep: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          workingQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
        required: [ stopPrice, workingQuantity ]
      takeProfit:
        type: object
        properties:
          limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          workingQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
        required: [ limitPrice, workingQuantity ]
      exitChanges: { $ref: ExitChanges }
    required: [ groupId, openQuantity ]
  VenueQuantities:
    type: object
    properties:
      venues:
        type: array
        items:
          type: object
          properties:
            venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ venue, quantity ]
    required: [ venues ]
  PositionHistoryPage:
    type: object
    properties: { changes: { type: array, items: { $ref: PositionChange } }, nextCursor: { type: [ string, "null" ] } }
    required: [ changes, nextCursor ]
  PositionChange:
    type: object
    properties:
      sequence: { type: integer, exclusiveMinimum: 0 }
      type: { type: string, enum: [ FILL, BUST, CORRECT ] }
      source: { type: string }
      executionId: { type: string }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      adjustment:
        type: object
        properties:
          kind: { type: string, enum: [ OPENING_BALANCE, TRANSFER, FEE, SPLIT, RENAMING, OTHER ] }
          reason: { type: string }
        required: [ kind, reason ]
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      recordedAt: { type: string, format: date-time }
    required:
      - sequence
      - type
      - source
      - executionId
      - clientOrderId
      - quantity
      - averagePrice
      - realisedProfit
      - recordedAt
  ProfitPage:
    type: object
    properties: { profits: { type: array, items: { $ref: DailyProfit } }, nextCursor: { type: [ string, "null" ] } }
    required: [ profits, nextCursor ]
  DailyProfit:
    type: object
    properties:
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
    required: [ day, symbol, realisedProfit ]
  PositionClose:
    type: object
    properties:
      closeId: { type: string }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      status: { type: string, enum: [ OPEN, DONE, INCOMPLETE ] }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      filledQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      orders: { type: array, items: { $ref: Order } }
      cancelled: { type: array, items: { type: string } }
      reason: { type: string }
    required: [ closeId, symbol, side, status, quantity, filledQuantity, orders, cancelled ]
  FillPage:
    type: object
    properties: { fills: { type: array, items: { $ref: Fill } }, nextCursor: { type: [ string, "null" ] } }
    required: [ fills, nextCursor ]
  Fill:
    type: object
    properties:
      source: { type: string }
      executionId: { type: string }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      effectiveQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      effectivePrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      amendedBy: { type: [ string, "null" ] }
      executedAt: { type: string, format: date-time }
      bookedAt: { type: string, format: date-time }
      fees:
        type: array
        items:
          type: object
          properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ currency, amount ]
      commission:
        type: object
        properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
        required: [ currency, amount ]
      cause: { type: string, enum: [ order, entry, stopLoss, takeProfit, slice, close, closeOut ] }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      profitCurrency: { type: string }
      displayProfit:
        type: object
        properties: { amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, currency: { type: string } }
        required: [ amount, currency ]
    required:
      - source
      - executionId
      - clientOrderId
      - symbol
      - side
      - quantity
      - price
      - effectiveQuantity
      - effectivePrice
      - amendedBy
      - executedAt
      - bookedAt
  BalancePage:
    type: object
    properties: { balances: { type: array, items: { $ref: Balance } }, nextCursor: { type: [ string, "null" ] } }
    required: [ balances, nextCursor ]
  Balance:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      balance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      reserved: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      available: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      fees: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      commissions: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      income: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      netProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
    required: [ accountId, currency, balance, reserved, available, realisedProfit, fees, income, netProfit ]
  MoneyEntryPage:
    type: object
    properties: { entries: { type: array, items: { $ref: MoneyEntry } }, nextCursor: { type: [ string, "null" ] } }
    required: [ entries, nextCursor ]
  MoneyEntry:
    type: object
    properties:
      sequence: { type: integer, exclusiveMinimum: 0 }
      amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      balance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      kind:
        type: string
        enum:
          - FILL
          - BUST
          - CORRECT
          - ADJUSTMENT
          - RESTATEMENT
          - FEE
          - FINANCING
          - DIVIDEND
          - TAX
          - OTHER
          - CONVERSION
          - DEPOSIT
          - WITHDRAWAL
          - TRANSFER
          - CORRECTION
      source: { type: [ string, "null" ] }
      reference: { type: string }
      symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
      occurredAt: { type: string, format: date-time }
      recordedAt: { type: string, format: date-time }
    required: [ sequence, amount, balance, kind, source, reference, symbol, occurredAt, recordedAt ]
  AccountSnapshot:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      plan: { type: [ string, "null" ] }
      closedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      margin: { $ref: Margin }
      balances: { type: array, items: { $ref: SnapshotBalance } }
      positions: { type: array, items: { $ref: SnapshotPosition } }
      lastMoneyEvent: { type: integer }
    required: [ accountId, plan, closedAt, margin, balances, positions, lastMoneyEvent ]
  Margin:
    type: object
    properties:
      currency: { anyOf: [ { type: string, pattern: "^[A-Z0-9]{2,10}$" }, { type: "null" } ] }
      equity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      initialMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maintenanceMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      usedMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      available: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      level: { anyOf: [ { type: string, enum: [ OK, MARGIN_CALL, CLOSE_OUT, UNKNOWN ] }, { type: "null" } ] }
      closeOut: { type: boolean }
      missing: { type: string }
    required: [ currency, equity, initialMargin, maintenanceMargin, usedMargin, available, level, closeOut ]
  SnapshotBalance:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      balance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      reserved: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      available: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      fees: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      commissions: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      income: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      netProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      payable: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      lastSequence: { type: integer }
    required:
      - accountId
      - currency
      - balance
      - reserved
      - available
      - realisedProfit
      - fees
      - income
      - netProfit
      - payable
      - lastSequence
  SnapshotPosition:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      averagePrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      multiplier: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      currency: { type: [ string, "null" ] }
      settlement: { anyOf: [ { type: string, enum: [ full, spot, profit, none ] }, { type: "null" } ] }
      price: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      unrealisedProfit: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      exits: { type: array, items: { $ref: PositionExits } }
      hasMoreExits: { type: boolean }
    required: [ symbol, quantity, averagePrice, multiplier, currency, settlement, price, unrealisedProfit ]
  OrderCost:
    type: object
    properties:
      margin:
        anyOf:
          - type: object
            properties:
              currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
              required: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              available: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              missing: { type: string }
            required: [ currency, required, available ]
          - { type: "null" }
      commission:
        anyOf:
          - type: object
            properties:
              currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
              amount: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            required: [ currency, amount ]
          - { type: "null" }
    required: [ margin, commission ]
  MarginHistory:
    type: object
    properties: { entries: { type: array, items: { $ref: MarginHistoryEntry } }, nextCursor: { type: [ string, "null" ] } }
    required: [ entries, nextCursor ]
  MarginHistoryEntry: { anyOf: [ { $ref: MarginEvent }, { $ref: MarginHistoryEntryCase2 } ] }
  ClientDayReport:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
      closed:
        anyOf:
          - { type: object, properties: { at: { type: string, format: date-time } }, required: [ at ] }
          - { type: "null" }
      coveredBy:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      replaces:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            closedAt: { type: string, format: date-time }
          required: [ day, closedAt ]
      valuation: { $ref: DayValuation }
      exchangeRates:
        type: array
        items:
          type: object
          properties: { symbol: { type: string }, price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ symbol, price ]
      realisedProfits:
        type: array
        items:
          type: object
          properties: { currency: { type: string }, realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ currency, realisedProfit ]
      balances: { type: array, items: { $ref: DayBalance } }
      positions:
        type: array
        items:
          type: object
          properties:
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            currency: { type: [ string, "null" ] }
            opening:
              type: object
              properties:
                quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              required: [ quantity, averagePrice ]
            closing:
              type: object
              properties:
                quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              required: [ quantity, averagePrice ]
            realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            closingPrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            unrealisedProfit: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            swap:
              type: object
              properties:
                rate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                unit: { type: string, enum: [ points, percent ] }
                days: { type: integer }
              required: [ rate, unit, days ]
          required: [ symbol, currency, opening, closing, realisedProfit ]
      trades:
        type: array
        items:
          type: object
          properties:
            source: { type: string }
            executionId: { type: string }
            clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            side: { type: string, enum: [ buy, sell ] }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            effectiveQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            effectivePrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            amendedBy: { type: [ string, "null" ] }
            executedAt: { type: string, format: date-time }
            bookedAt: { type: string, format: date-time }
            fees:
              type: array
              items:
                type: object
                properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
                required: [ currency, amount ]
            commission:
              type: object
              properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
              required: [ currency, amount ]
            cause: { type: string, enum: [ order, entry, stopLoss, takeProfit, slice, close, closeOut ] }
            groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
            realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            profitCurrency: { type: string }
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            closeOut: { type: boolean }
          required:
            - source
            - executionId
            - clientOrderId
            - symbol
            - side
            - quantity
            - price
            - effectiveQuantity
            - effectivePrice
            - amendedBy
            - executedAt
            - bookedAt
            - day
      changes:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            type: { type: string, enum: [ BUST, CORRECT, OPENING_BALANCE, TRANSFER, FEE, SPLIT, RENAMING, OTHER ] }
            id: { type: string }
            refExecutionId: { type: [ string, "null" ] }
            quantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            price: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            at: { type: string, format: date-time }
          required: [ day, symbol, type, id, refExecutionId, quantity, price, at ]
      openOrders:
        type: array
        items:
          type: object
          properties:
            clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            side: { type: string, enum: [ buy, sell ] }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            type: { type: string, enum: [ market, limit ] }
            limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
            expireAt: { type: string, format: date-time }
            status:
              type: string
              enum: [ PENDING_NEW, NEW, UNACKNOWLEDGED, PARTIALLY_FILLED, FILLED, CANCELLED, REJECTED, EXPIRED, REFUSED ]
            cumulativeQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            acceptedAt: { type: string, format: date-time }
          required: [ clientOrderId, symbol, side, quantity, type, timeInForce, status, cumulativeQuantity, acceptedAt ]
    required: [ accountId, day, from, to, closed, realisedProfits, positions, trades, changes ]
  DayValuation:
    type: object
    properties:
      currency: { type: string }
      balance: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      positionCost: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      unrealisedProfit: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      equity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      initialMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      freeMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      missing: { type: string }
    required: [ currency, balance, unrealisedProfit, equity, initialMargin, freeMargin ]
  DayBalance:
    type: object
    properties:
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      opening: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      closing: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      fees: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      commissions: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      income: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      netProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      swaps: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      entries:
        type: array
        items:
          type: object
          properties:
            sequence: { type: integer, exclusiveMinimum: 0 }
            amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            kind:
              type: string
              enum:
                - FILL
                - BUST
                - CORRECT
                - ADJUSTMENT
                - RESTATEMENT
                - FEE
                - FINANCING
                - DIVIDEND
                - TAX
                - OTHER
                - CONVERSION
                - DEPOSIT
                - WITHDRAWAL
                - TRANSFER
                - CORRECTION
            source: { type: [ string, "null" ] }
            reference: { type: string }
            symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
            occurredAt: { type: string, format: date-time }
            recordedAt: { type: string, format: date-time }
            runningBalance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            description: { type: string }
          required: [ sequence, amount, kind, source, reference, symbol, occurredAt, recordedAt ]
      lastSequence: { type: integer }
    required: [ currency, opening, closing, realisedProfit, fees, income, netProfit, entries, lastSequence ]
  ClientMonthReport:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
      closed:
        anyOf:
          - { type: object, properties: { at: { type: string, format: date-time } }, required: [ at ] }
          - { type: "null" }
      coveredBy:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      replaces:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            closedAt: { type: string, format: date-time }
          required: [ day, closedAt ]
      valuation: { $ref: DayValuation }
      exchangeRates:
        type: array
        items:
          type: object
          properties: { symbol: { type: string }, price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ symbol, price ]
      realisedProfits:
        type: array
        items:
          type: object
          properties: { currency: { type: string }, realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ currency, realisedProfit ]
      balances: { type: array, items: { $ref: DayBalance } }
      positions:
        type: array
        items:
          type: object
          properties:
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            currency: { type: [ string, "null" ] }
            opening:
              type: object
              properties:
                quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              required: [ quantity, averagePrice ]
            closing:
              type: object
              properties:
                quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              required: [ quantity, averagePrice ]
            realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            closingPrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            unrealisedProfit: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            swap:
              type: object
              properties:
                rate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                unit: { type: string, enum: [ points, percent ] }
                days: { type: integer }
              required: [ rate, unit, days ]
          required: [ symbol, currency, opening, closing, realisedProfit ]
      trades:
        type: array
        items:
          type: object
          properties:
            source: { type: string }
            executionId: { type: string }
            clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            side: { type: string, enum: [ buy, sell ] }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            effectiveQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            effectivePrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            amendedBy: { type: [ string, "null" ] }
            executedAt: { type: string, format: date-time }
            bookedAt: { type: string, format: date-time }
            fees:
              type: array
              items:
                type: object
                properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
                required: [ currency, amount ]
            commission:
              type: object
              properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
              required: [ currency, amount ]
            cause: { type: string, enum: [ order, entry, stopLoss, takeProfit, slice, close, closeOut ] }
            groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
            realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            profitCurrency: { type: string }
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            closeOut: { type: boolean }
          required:
            - source
            - executionId
            - clientOrderId
            - symbol
            - side
            - quantity
            - price
            - effectiveQuantity
            - effectivePrice
            - amendedBy
            - executedAt
            - bookedAt
            - day
      changes:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            type: { type: string, enum: [ BUST, CORRECT, OPENING_BALANCE, TRANSFER, FEE, SPLIT, RENAMING, OTHER ] }
            id: { type: string }
            refExecutionId: { type: [ string, "null" ] }
            quantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            price: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            at: { type: string, format: date-time }
          required: [ day, symbol, type, id, refExecutionId, quantity, price, at ]
      openOrders:
        type: array
        items:
          type: object
          properties:
            clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            side: { type: string, enum: [ buy, sell ] }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            type: { type: string, enum: [ market, limit ] }
            limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
            expireAt: { type: string, format: date-time }
            status:
              type: string
              enum: [ PENDING_NEW, NEW, UNACKNOWLEDGED, PARTIALLY_FILLED, FILLED, CANCELLED, REJECTED, EXPIRED, REFUSED ]
            cumulativeQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            acceptedAt: { type: string, format: date-time }
          required: [ clientOrderId, symbol, side, quantity, type, timeInForce, status, cumulativeQuantity, acceptedAt ]
      month: { type: string, pattern: "^[12]\\d{3}-(0[1-9]|1[0-2])$" }
      lastEnded:
        type: object
        properties:
          day:
            type: string
            format: date
            pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
          valuation: { $ref: DayValuation }
        required: [ day, valuation ]
    required: [ accountId, day, from, to, closed, realisedProfits, positions, trades, changes, month ]
  Quote:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      bid: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      ask: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      code:
        anyOf:
          - { type: string, enum: [ NO_QUOTE, STALE_QUOTE, STALE_AT_SOURCE, SUSPECT_QUOTE, CLOCK_OFFSET ] }
          - { type: "null" }
      ageMs: { type: [ number, "null" ] }
    required: [ symbol, bid, ask, code, ageMs ]
  InstrumentPage:
    type: object
    properties:
      instruments: { type: array, items: { $ref: TradableInstrument } }
      nextCursor: { type: [ string, "null" ] }
    required: [ instruments, nextCursor ]
  TradableInstrument:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      baseCurrency: { type: string }
      quoteCurrency: { type: string }
      lotSize: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      tickSize: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      minQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      maxQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      tradingHours: { type: [ string, "null" ] }
      timeZone: { type: [ string, "null" ] }
      calendar: { type: [ string, "null" ] }
      stopOrders: { type: [ string, "null" ] }
      multiplier: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      settlement: { type: string, enum: [ full, spot, profit, none ] }
      moneyDecimals: { type: integer }
      marginRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      maintenanceRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      minMargin: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
    required:
      - symbol
      - baseCurrency
      - quoteCurrency
      - lotSize
      - tickSize
      - minQuantity
      - maxQuantity
      - tradingHours
      - timeZone
      - calendar
      - stopOrders
  AccountLimits:
    type: object
    properties:
      state: { type: string, enum: [ ACTIVE, REDUCE_ONLY, HALTED ] }
      maxOrderQuantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPriceDistance: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPriceDifference: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOpenQuantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPosition: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      stateReason: { type: [ string, "null" ] }
      maxOrderValues:
        type: array
        items:
          type: object
          properties: { amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, currency: { type: [ string, "null" ] } }
          required: [ amount, currency ]
      maxOpenOrders: { anyOf: [ { type: integer }, { type: "null" } ] }
      maxOpenOrdersInSymbol: { anyOf: [ { type: integer }, { type: "null" } ] }
      reservePercent: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      marginRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      commission:
        type: object
        properties:
          perUnit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          percent: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          minimum: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
        required: [ perUnit, percent, minimum, currency ]
      swap:
        type: object
        properties:
          long: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          short: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          pointSize: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          daysPerYear: { type: integer }
          tripleDay: { type: string, enum: [ Mon, Tue, Wed, Thu, Fri ] }
        required: [ long, short ]
    required:
      - state
      - maxOrderQuantity
      - maxPriceDistance
      - maxPriceDifference
      - maxOpenQuantity
      - maxPosition
      - symbol
      - stateReason
      - maxOrderValues
      - maxOpenOrders
      - maxOpenOrdersInSymbol
      - reservePercent
  UnrealisedProfitPage:
    type: object
    properties: { profits: { type: array, items: { $ref: UnrealisedProfit } }, nextCursor: { type: [ string, "null" ] } }
    required: [ profits, nextCursor ]
  UnrealisedProfit:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      averagePrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      multiplier: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      markPrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      isStale: { type: boolean }
      unrealisedProfit: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      currency: { type: [ string, "null" ] }
    required: [ symbol, quantity, averagePrice, multiplier, markPrice, isStale, unrealisedProfit, currency ]
  OwnApiKey:
    type: object
    properties:
      keyId: { type: string }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      scope: { type: string, enum: [ read, cancel, trade, observer, operator ] }
      permissions: { type: array, items: { type: string, enum: [ read, cancel, trade, observe, operate ] } }
      mayMoveMoney: { type: boolean }
      backend: { type: array, items: { type: string } }
      expiresAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
    required: [ keyId, accountId, scope, permissions, mayMoveMoney, expiresAt ]
  SetAsideExecutionPage:
    type: object
    properties: { executions: { type: array, items: { $ref: SetAsideExecution } }, nextCursor: { type: [ string, "null" ] } }
    required: [ executions, nextCursor ]
  SetAsideExecution:
    type: object
    properties:
      id: { type: string }
      reason: { type: string, enum: [ malformed, conflict, wrong_order, parked ] }
      detail: { type: string }
      source: { type: [ string, "null" ] }
      type: { type: [ string, "null" ] }
      executionId: { type: [ string, "null" ] }
      accountId: { type: [ string, "null" ] }
      clientOrderId: { type: [ string, "null" ] }
      timesSeen: { type: integer, exclusiveMinimum: 0 }
      setAsideAt: { type: string, format: date-time }
      decision: { anyOf: [ { $ref: Decision }, { type: "null" } ] }
    required:
      - id
      - reason
      - detail
      - source
      - type
      - executionId
      - accountId
      - clientOrderId
      - timesSeen
      - setAsideAt
      - decision
  Decision:
    type: object
    properties:
      decision: { type: string, enum: [ replay, adopt, discard ] }
      reason: { type: string }
      decidedBy: { type: string }
      outcome: { type: string, enum: [ applied, duplicate, outside_window, parked, discarded ] }
      accountId: { type: [ string, "null" ] }
      clientOrderId: { type: [ string, "null" ] }
      decidedAt: { type: string, format: date-time }
    required: [ decision, reason, decidedBy, outcome, accountId, clientOrderId, decidedAt ]
  SetAsideExecutionContent:
    type: object
    properties:
      id: { type: string }
      reason: { type: string, enum: [ malformed, conflict, wrong_order, parked ] }
      detail: { type: string }
      source: { type: [ string, "null" ] }
      type: { type: [ string, "null" ] }
      executionId: { type: [ string, "null" ] }
      accountId: { type: [ string, "null" ] }
      clientOrderId: { type: [ string, "null" ] }
      timesSeen: { type: integer, exclusiveMinimum: 0 }
      setAsideAt: { type: string, format: date-time }
      decision: { anyOf: [ { $ref: Decision }, { type: "null" } ] }
      payload: { type: string }
      contentHash: { type: string }
      firstContentHash: { type: [ string, "null" ] }
      firstContent: { anyOf: [ { type: object, propertyNames: { type: string } }, { type: "null" } ] }
      message:
        anyOf:
          - type: object
            properties: { topic: { type: string }, partition: { type: integer }, offset: { type: string } }
            required: [ topic, partition, offset ]
          - { type: "null" }
    required:
      - id
      - reason
      - detail
      - source
      - type
      - executionId
      - accountId
      - clientOrderId
      - timesSeen
      - setAsideAt
      - decision
      - payload
      - contentHash
      - firstContentHash
      - firstContent
      - message
  Decided:
    type: object
    properties: { id: { type: string }, decision: { $ref: Decision }, repeated: { type: boolean } }
    required: [ id, decision, repeated ]
  OpenOrderCount:
    type: object
    properties: { openOrders: { type: integer }, cancelsRequested: { type: integer }, protectiveStops: { type: integer } }
    required: [ openOrders, cancelsRequested, protectiveStops ]
  MassCancels:
    type: object
    properties: { massCancels: { type: array, items: { $ref: MassCancel } } }
    required: [ massCancels ]
  TradingRules:
    type: object
    properties:
      rules: { type: array, items: { $ref: TradingRule } }
      applied: { type: array, items: { $ref: AppliedState } }
      restricted:
        type: object
        properties: { by: { type: string }, at: { type: string, format: date-time } }
        required: [ by, at ]
      lastChangedAt: { type: string, format: date-time }
      nextCursor: { type: [ string, "null" ] }
    required: [ rules ]
  TradingRule:
    type: object
    properties:
      accountId: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }, { type: "null" } ] }
      symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
      state: { type: string, enum: [ ACTIVE, REDUCE_ONLY, HALTED ] }
      stateReason: { type: [ string, "null" ] }
      maxOrderQuantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOrderValue: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      valueCurrency: { type: [ string, "null" ] }
      maxPriceDistance: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPriceDifference: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOpenQuantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPosition: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOpenOrders: { anyOf: [ { type: integer }, { type: "null" } ] }
      venues: { type: array, items: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" } }
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      ownTerms: { type: array, items: { type: string } }
      funds: { type: string, enum: [ cash ] }
      reservePercent: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      stopWithdrawals: { type: string, enum: [ always ] }
      margin: { type: string }
      closeOut: { type: boolean }
      marginPrice: { type: string, enum: [ higher ] }
      marginRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      marginCheck: { type: string, enum: [ strict ] }
      minMarginRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      exceptions: { type: array, items: { type: string } }
      reason: { type: string }
      note: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
      changedBy: { type: string }
      changedAt: { type: string, format: date-time }
    required:
      - accountId
      - symbol
      - state
      - stateReason
      - maxOrderQuantity
      - maxOrderValue
      - valueCurrency
      - maxPriceDistance
      - maxPriceDifference
      - maxOpenQuantity
      - maxPosition
      - maxOpenOrders
      - exceptions
      - reason
      - changedBy
      - changedAt
  AppliedState:
    type: object
    properties:
      accountId: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }, { type: "null" } ] }
      symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
      state: { type: string, enum: [ ACTIVE, REDUCE_ONLY, HALTED ] }
      lacksTerms: { type: boolean }
    required: [ accountId, symbol, state, lacksTerms ]
  ChangedTradingRule:
    type: object
    properties:
      accountId: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }, { type: "null" } ] }
      symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
      state: { type: string, enum: [ ACTIVE, REDUCE_ONLY, HALTED ] }
      stateReason: { type: [ string, "null" ] }
      maxOrderQuantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOrderValue: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      valueCurrency: { type: [ string, "null" ] }
      maxPriceDistance: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPriceDifference: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOpenQuantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPosition: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOpenOrders: { anyOf: [ { type: integer }, { type: "null" } ] }
      venues: { type: array, items: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" } }
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      ownTerms: { type: array, items: { type: string } }
      funds: { type: string, enum: [ cash ] }
      reservePercent: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      stopWithdrawals: { type: string, enum: [ always ] }
      margin: { type: string }
      closeOut: { type: boolean }
      marginPrice: { type: string, enum: [ higher ] }
      marginRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      marginCheck: { type: string, enum: [ strict ] }
      minMarginRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      exceptions: { type: array, items: { type: string } }
      reason: { type: string }
      note: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
      changedBy: { type: string }
      changedAt: { type: string, format: date-time }
      otherRules:
        type: array
        items:
          type: object
          properties:
            accountId: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }, { type: "null" } ] }
            symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
            name: { type: string }
            value: { type: [ string, "null" ] }
            reason: { type: string }
          required: [ accountId, symbol, name, value, reason ]
      notes: { type: array, items: { type: string } }
    required:
      - accountId
      - symbol
      - state
      - stateReason
      - maxOrderQuantity
      - maxOrderValue
      - valueCurrency
      - maxPriceDistance
      - maxPriceDifference
      - maxOpenQuantity
      - maxPosition
      - maxOpenOrders
      - exceptions
      - reason
      - changedBy
      - changedAt
      - otherRules
      - notes
  Plans:
    type: object
    properties:
      plans: { type: array, items: { $ref: Plan } }
      defaultPlan: { anyOf: [ { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }, { type: "null" } ] }
    required: [ plans, defaultPlan ]
  Plan:
    type: object
    properties:
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      isDefault: { type: boolean }
      accounts: { type: integer }
      margin: { type: string }
      closeOut: { type: boolean }
      marginPrice: { type: string, enum: [ higher ] }
      marginCheck: { type: string, enum: [ strict ] }
      funds: { type: string, enum: [ cash ] }
      reservePercent: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      stopWithdrawals: { type: string, enum: [ always ] }
      convert: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      decimals: { type: integer }
      negativeBalance: { type: string, enum: [ write-off ] }
      limits: { type: array, items: { $ref: PlanLimits } }
      minMarginRates:
        type: array
        items:
          type: object
          properties:
            symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
            minMarginRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ symbol, minMarginRate ]
      commissions: { type: array, items: { $ref: CommissionSchedule } }
      isCopying: { type: boolean }
      reason: { type: string }
      changedBy: { type: string }
      changedAt: { type: string, format: date-time }
    required: [ plan, isDefault, accounts, minMarginRates, commissions, isCopying ]
  PlanLimits:
    type: object
    properties:
      symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
      maxOrderQuantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOrderValue: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPriceDistance: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPriceDifference: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOpenQuantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxPosition: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maxOpenOrders: { anyOf: [ { type: integer }, { type: "null" } ] }
      valueCurrency: { type: [ string, "null" ] }
    required: [ symbol ]
  CommissionSchedule:
    type: object
    properties:
      accountId: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }, { type: "null" } ] }
      symbol: { anyOf: [ { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }, { type: "null" } ] }
      plan: { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }
      perUnit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      percent: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      minimum: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      currency: { anyOf: [ { type: string, pattern: "^[A-Z0-9]{2,10}$" }, { type: "null" } ] }
      decimals: { anyOf: [ { type: integer }, { type: "null" } ] }
      reason: { type: string }
      changedBy: { type: string }
      changedAt: { type: string, format: date-time }
    required: [ accountId, symbol, perUnit, percent, minimum, currency, decimals, reason, changedBy, changedAt ]
  DefaultPlan:
    type: object
    properties:
      defaultPlan: { anyOf: [ { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }, { type: "null" } ] }
      joined: { type: integer }
    required: [ defaultPlan, joined ]
  AccountsWithoutTerms:
    type: object
    properties:
      count: { type: integer }
      accountIds: { type: array, items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" } }
      defaultPlan: { anyOf: [ { type: string, pattern: "^[a-z0-9][a-z0-9_-]{0,31}$" }, { type: "null" } ] }
    required: [ count, accountIds, defaultPlan ]
  Venues: { type: object, properties: { venues: { type: array, items: { $ref: Venue } } }, required: [ venues ] }
  Venue:
    type: object
    properties:
      name: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      state: { type: string, enum: [ ACTIVE, REDUCE_ONLY, HALTED ] }
      stateReason: { type: [ string, "null" ] }
      note:
        anyOf:
          - { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{1,1000}$", minLength: 1, maxLength: 1000 }
          - { type: "null" }
      stopOrders: { type: boolean }
      health: { type: string, enum: [ up, down, unknown ] }
      openOrders: { type: integer }
      sources: { type: array, items: { type: string } }
      checks: { $ref: VenueChecks }
    required: [ name, state, stateReason, note, stopOrders, health, openOrders, sources ]
  VenueChecks:
    type: object
    properties:
      perMinute: { type: integer }
      oldestCheckAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      fromRecords: { type: boolean }
    required: [ perMinute, oldestCheckAt, fromRecords ]
  InstrumentList:
    type: object
    properties: { instruments: { type: array, items: { $ref: Instrument } } }
    required: [ instruments ]
  Instrument:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      baseCurrency: { type: string }
      quoteCurrency: { type: string }
      lotSize: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      tickSize: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      minQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      maxQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      tradingHours: { type: [ string, "null" ] }
      timeZone: { type: [ string, "null" ] }
      venueSymbol: { type: [ string, "null" ] }
      calendar: { type: [ string, "null" ] }
      stopOrders: { type: [ string, "null" ] }
      multiplier: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      settlement: { type: string, enum: [ full, spot, profit, none ] }
      moneyDecimals: { type: integer }
      marginRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      maintenanceRate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      minMargin: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
    required:
      - symbol
      - baseCurrency
      - quoteCurrency
      - lotSize
      - tickSize
      - minQuantity
      - maxQuantity
      - tradingHours
      - timeZone
      - venueSymbol
      - calendar
      - stopOrders
  InstrumentNameList:
    type: object
    properties: { names: { type: array, items: { $ref: InstrumentNameOutput } } }
    required: [ names ]
  StatementPage:
    type: object
    properties: { statements: { type: array, items: { $ref: Statement } }, nextCursor: { type: [ string, "null" ] } }
    required: [ statements, nextCursor ]
  Statement:
    type: object
    properties:
      id: { type: string }
      source: { type: string }
      name: { type: string }
      trades: { type: integer }
      positions: { type: integer }
      accounts: { anyOf: [ { type: array, items: { type: string } }, { type: "null" } ] }
      coversFrom: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      coversTo: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      notes: { type: array, items: { type: string } }
      importedBy: { type: string }
      importedAt: { type: string, format: date-time }
      withdrawal:
        anyOf:
          - type: object
            properties: { by: { type: string }, reason: { type: string }, at: { type: string, format: date-time } }
            required: [ by, reason, at ]
          - { type: "null" }
    required:
      - id
      - source
      - name
      - trades
      - positions
      - accounts
      - coversFrom
      - coversTo
      - importedBy
      - importedAt
      - withdrawal
  ImportedStatement:
    type: object
    properties:
      id: { type: string }
      source: { type: string }
      name: { type: string }
      trades: { type: integer }
      positions: { type: integer }
      accounts: { anyOf: [ { type: array, items: { type: string } }, { type: "null" } ] }
      coversFrom: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      coversTo: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      notes: { type: array, items: { type: string } }
      importedBy: { type: string }
      importedAt: { type: string, format: date-time }
      withdrawal:
        anyOf:
          - type: object
            properties: { by: { type: string }, reason: { type: string }, at: { type: string, format: date-time } }
            required: [ by, reason, at ]
          - { type: "null" }
      usage: { $ref: StatementUsage }
      openDifferences: { type: integer }
    required:
      - id
      - source
      - name
      - trades
      - positions
      - accounts
      - coversFrom
      - coversTo
      - importedBy
      - importedAt
      - withdrawal
      - usage
  StatementUsage:
    type: object
    properties:
      rows:
        type: object
        properties:
          trades: { type: integer }
          cancellations: { type: integer }
          positions: { type: integer }
          cash: { type: integer }
          headers: { type: integer }
          unused: { type: integer }
        required: [ trades, cancellations, positions, cash, headers, unused ]
      unusedRows:
        type: array
        items:
          type: object
          properties: { reason: { type: string }, count: { type: integer }, first: { type: string } }
          required: [ reason, count, first ]
      unusedColumns: { type: array, items: { type: string } }
    required: [ rows, unusedRows, unusedColumns ]
  StatementPreview:
    type: object
    properties:
      trades: { type: integer }
      positions: { type: integer }
      firstTrades:
        type: array
        items:
          type: object
          properties:
            executionId: { type: string }
            accountId: { type: string }
            clientOrderId: { type: string }
            symbol: { type: string }
            side: { type: string, enum: [ buy, sell ] }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            executedAt: { type: string }
            busted: { type: boolean }
            fees:
              type: array
              items:
                type: object
                properties: { amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, currency: { type: string } }
                required: [ amount ]
          required: [ executionId, symbol, side, quantity, price, executedAt, busted ]
      firstPositions:
        type: array
        items:
          type: object
          properties:
            accountId: { type: string }
            symbol: { type: string }
            position: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ accountId, symbol, position ]
      firstCash:
        type: array
        items:
          type: object
          properties:
            amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            currency: { type: string }
            kind: { type: string }
            occurredAt: { type: string }
          required: [ amount, kind, occurredAt ]
      firstBalances:
        type: array
        items:
          type: object
          properties:
            amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            currency: { type: string }
            at: { type: string }
          required: [ amount ]
      columns: { type: object, propertyNames: { type: string }, additionalProperties: { type: string } }
      format: { $ref: StatementFormat }
      questions:
        type: array
        items:
          type: object
          properties:
            setting: { type: string }
            question: { type: string }
            answers: { type: array, items: { type: string } }
          required: [ setting, question, answers ]
      warnings:
        type: array
        items:
          type: object
          properties:
            setting: { type: string }
            question: { type: string }
            answers: { type: array, items: { type: string } }
          required: [ setting, question, answers ]
      notes: { type: array, items: { type: string } }
      isConfirmed: { type: boolean }
      assumed: { $ref: StatementFormat }
      mistakes: { type: array, items: { type: string } }
      tables:
        type: array
        items:
          type: object
          properties:
            kind: { type: string, enum: [ trades, closedPositions, positions, cash ] }
            place: { type: string }
            columns:
              type: array
              items:
                type: object
                properties:
                  name: { type: string }
                  reference: { type: string }
                  sample: { type: string }
                  fields:
                    type: array
                    items:
                      type: object
                      properties:
                        field: { type: string }
                        proof: { type: string, enum: [ answer, name, arithmetic, values, elimination, earlier, suggestion ] }
                      required: [ field, proof ]
                required: [ name, reference, sample, fields ]
            firstRows: { type: array, items: { type: array, items: { type: string } } }
          required: [ kind, place, columns, firstRows ]
      usage: { $ref: StatementUsage }
      otherRows: { type: integer }
      firstOtherRows: { type: array, items: { type: string } }
      bookedAs: { type: array, items: { type: string } }
    required:
      - trades
      - positions
      - firstTrades
      - firstPositions
      - firstCash
      - firstBalances
      - columns
      - format
      - questions
      - warnings
      - notes
      - isConfirmed
      - assumed
      - mistakes
      - tables
      - usage
      - otherRows
      - firstOtherRows
      - bookedAs
  DifferencePage:
    type: object
    properties: { differences: { type: array, items: { $ref: Difference } }, nextCursor: { type: [ string, "null" ] } }
    required: [ differences, nextCursor ]
  Difference:
    type: object
    properties:
      id: { type: string }
      source: { type: string }
      kind: { type: string, enum: [ MISSING_HERE, MISSING_THERE, BUSTED_THERE, DIFFERENT, POSITION ] }
      executionId: { type: [ string, "null" ] }
      accountId: { type: [ string, "null" ] }
      clientOrderId: { type: [ string, "null" ] }
      symbol: { type: string }
      money: { anyOf: [ { $ref: MoneySubject }, { type: "null" } ] }
      theirs: { anyOf: [ { $ref: ComparedTrade }, { type: "null" } ] }
      ours: { anyOf: [ { $ref: ComparedTrade }, { type: "null" } ] }
      foundAt: { type: string, format: date-time }
      proposal: { anyOf: [ { $ref: DifferenceProposal }, { type: "null" } ] }
      decision: { anyOf: [ { $ref: DifferenceProposal }, { type: "null" } ] }
      settledAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
    required:
      - id
      - source
      - kind
      - executionId
      - accountId
      - clientOrderId
      - symbol
      - theirs
      - ours
      - foundAt
      - proposal
      - decision
      - settledAt
  MoneySubject:
    type: object
    properties:
      kind: { type: string, enum: [ FEE, FINANCING, DIVIDEND, TAX, OTHER, CONVERSION, BALANCE ] }
      executionId: { type: string }
      movementId: { type: string }
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
    required: [ kind ]
  ComparedTrade:
    type: object
    properties:
      source: { type: string }
      accountId: { type: string }
      clientOrderId: { type: string }
      venueOrderId: { type: string }
      symbol: { type: string }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      busted: { type: boolean }
      executedAt: { type: string }
    required: [ quantity ]
  DifferenceProposal:
    type: object
    properties:
      decision: { type: string, enum: [ adopt, accept ] }
      reason: { type: string }
      by: { type: string }
      at: { type: string, format: date-time }
      kind: { type: string, enum: [ OPENING_BALANCE, TRANSFER, FEE, OTHER ] }
      price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      superseded: { type: boolean }
      consentBy: { type: string }
      consentReason: { type: string }
      consentAt: { type: string, format: date-time }
    required: [ decision, reason, by, at ]
  DifferenceGroupList:
    type: object
    properties: { groups: { type: array, items: { $ref: DifferenceGroup } } }
    required: [ groups ]
  DifferenceGroup:
    type: object
    properties:
      source: { type: string }
      kind: { type: string, enum: [ MISSING_HERE, MISSING_THERE, BUSTED_THERE, DIFFERENT, POSITION ] }
      moneyKind:
        anyOf:
          - { type: string, enum: [ FEE, FINANCING, DIVIDEND, TAX, OTHER, CONVERSION, BALANCE ] }
          - { type: "null" }
      bookedAs: { type: [ string, "null" ] }
      isAdoptable: { type: boolean }
      proposal:
        anyOf:
          - type: object
            properties:
              decision: { type: string, enum: [ adopt, accept ] }
              by: { type: string }
              superseded: { type: boolean }
            required: [ decision, by ]
          - { type: "null" }
      foundAt: { type: string, format: date-time }
      ids: { type: array, items: { type: string } }
    required: [ source, kind, bookedAs, isAdoptable, proposal, foundAt, ids ]
  DecidedDifferences:
    type: object
    properties:
      differences: { type: array, items: { $ref: Difference } }
      refusals:
        type: array
        items: { type: object, properties: { id: { type: string }, detail: { type: string } }, required: [ id, detail ] }
    required: [ differences, refusals ]
  AdjustmentPage:
    type: object
    properties: { adjustments: { type: array, items: { $ref: Adjustment } }, nextCursor: { type: [ string, "null" ] } }
    required: [ adjustments, nextCursor ]
  Adjustment:
    type: object
    properties:
      id: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._:-]{0,127}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      kind: { type: string, enum: [ OPENING_BALANCE, TRANSFER, FEE, SPLIT, RENAMING, OTHER ] }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      ratio: { type: string, pattern: "^[1-9]\\d{0,8}:[1-9]\\d{0,8}$" }
      lotSize: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      newSymbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      source: { type: string }
      at: { type: string, format: date-time }
      reason: { type: string }
      proposedBy: { type: string }
      proposedAt: { type: string, format: date-time }
      decision:
        anyOf:
          - type: object
            properties:
              isBooked: { type: boolean }
              by: { type: string }
              reason: { type: string }
              at: { type: string, format: date-time }
            required: [ isBooked, by, reason, at ]
          - { type: "null" }
    required: [ id, accountId, symbol, kind, reason, proposedBy, proposedAt, decision ]
  Funds:
    type: object
    properties:
      balance: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      reserved: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      available: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      payable: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      stopped: { type: string }
      missing: { type: [ string, "null" ] }
    required: [ balance, reserved, available, payable, missing ]
  AccountMarginPage:
    type: object
    properties: { accounts: { type: array, items: { $ref: AccountMargin } }, nextCursor: { type: [ string, "null" ] } }
    required: [ accounts, nextCursor ]
  AccountMargin:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { anyOf: [ { type: string, pattern: "^[A-Z0-9]{2,10}$" }, { type: "null" } ] }
      equity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      initialMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      maintenanceMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      usedMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      available: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      level: { anyOf: [ { type: string, enum: [ OK, MARGIN_CALL, CLOSE_OUT, UNKNOWN ] }, { type: "null" } ] }
      closeOut: { type: boolean }
      missing: { type: string }
      obstacle: { type: string }
    required:
      - accountId
      - currency
      - equity
      - initialMargin
      - maintenanceMargin
      - usedMargin
      - available
      - level
      - closeOut
  CloseOutPrice:
    type: object
    properties:
      price: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      isKnown: { type: boolean }
      isReached: { type: boolean }
    required: [ price, isKnown ]
  ValuationPrices:
    type: object
    properties: { prices: { type: array, items: { $ref: ValuationPrice } }, nextCursor: { type: [ string, "null" ] } }
    required: [ prices, nextCursor ]
  ValuationPrice:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      price: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      isGood: { type: boolean }
      isDoubtful: { type: boolean }
      low: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      high: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      source: { anyOf: [ { type: string, enum: [ feed, close, afterHours, operator ] }, { type: "null" } ] }
      pricedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      converts: { type: [ string, "null" ] }
      jumpedAt: { type: string, format: date-time }
    required: [ symbol, price, isGood, isDoubtful, low, high, source, pricedAt, converts ]
  Transfer:
    type: object
    properties:
      transferId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      kind: { type: string, enum: [ DEPOSIT, WITHDRAWAL, TRANSFER, CORRECTION ] }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      toAccountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      reason: { type: string }
      by: { type: string }
      at: { type: string, format: date-time }
    required: [ transferId, kind, accountId, currency, amount, reason, by, at ]
  PendingTransfer:
    type: object
    properties:
      transferId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      outcome: { type: string, const: pending }
      detail: { type: string }
    required: [ transferId, outcome, detail ]
  Charge:
    type: object
    properties:
      chargeId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      kind: { type: string, enum: [ FEE, FINANCING, DIVIDEND, TAX, OTHER ] }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
      debit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      credit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      reason: { type: string }
      by: { type: string }
      at: { type: string, format: date-time }
    required: [ chargeId, kind, accountId, currency, reason, by, at ]
  PendingCharge:
    type: object
    properties:
      chargeId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      outcome: { type: string, const: pending }
      detail: { type: string }
    required: [ chargeId, outcome, detail ]
  Income:
    type: object
    properties:
      days:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
            commissions: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            swaps: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            conversionFees: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            charges: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            total: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            writeOffs: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ day, currency, commissions, swaps, conversionFees, charges, total ]
    required: [ days ]
  Exposure:
    type: object
    properties:
      symbols:
        type: array
        items:
          type: object
          properties:
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            venue: { type: string }
            long: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            short: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            net: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            notional: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            currency: { type: [ string, "null" ] }
          required: [ symbol, venue, long, short, net, notional, currency ]
      currencies:
        type: array
        items:
          type: object
          properties:
            currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
            positiveBalances: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            negativeBalances: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            negativeEquities: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            converted: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ currency, positiveBalances, negativeBalances, negativeEquities, converted ]
      debtors:
        type: array
        items:
          type: object
          properties:
            accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
            currency: { anyOf: [ { type: string, pattern: "^[A-Z0-9]{2,10}$" }, { type: "null" } ] }
            equity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
          required: [ accountId, currency, equity ]
      unvaluedAccounts: { type: integer }
    required: [ symbols, currencies, debtors, unvaluedAccounts ]
  CommissionSchedules:
    type: object
    properties: { schedules: { type: array, items: { $ref: CommissionSchedule } }, nextCursor: { type: [ string, "null" ] } }
    required: [ schedules ]
  CommissionRemoval: { type: object, properties: { removed: { type: boolean } }, required: [ removed ] }
  CommissionReport:
    type: object
    properties:
      days:
        type: array
        items:
          type: object
          properties:
            accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
            currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            commissions: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ accountId, currency, day, commissions ]
      nextCursor: { type: [ string, "null" ] }
    required: [ days, nextCursor ]
  SwapRates: { type: object, properties: { rates: { type: array, items: { $ref: SwapRate } } }, required: [ rates ] }
  SwapRate:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      daysPerYear: { type: integer, minimum: 250, maximum: 366 }
      tripleDay: { type: string, enum: [ Mon, Tue, Wed, Thu, Fri ] }
      plan: { type: string }
      from:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      long: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      short: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      pointSize: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
    required: [ from, long, short ]
  NightState:
    type: object
    properties:
      lastDay:
        anyOf:
          - type: string
            format: date
            pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
          - { type: "null" }
      waitingSince: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      obstacle: { type: [ string, "null" ] }
      missingPrices:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            accounts: { type: integer }
          required: [ day, symbol, accounts ]
      autoClose: { $ref: AutoClose }
    required: [ lastDay, waitingSince, obstacle, missingPrices ]
  AutoClose:
    type: object
    properties:
      afterMinutes: { type: integer }
      awaits: { type: array, items: { type: string } }
      firstDay:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      waits: { type: array, items: { $ref: DayWait } }
    required: [ afterMinutes, awaits, firstDay, waits ]
  DayWait:
    type: object
    properties:
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      since: { type: string, format: date-time }
      reason: { type: string }
      source: { type: string }
      accounts:
        type: object
        properties:
          count: { type: integer }
          first: { type: array, items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" } }
        required: [ count, first ]
    required: [ day, since, reason ]
  Night:
    type: object
    properties:
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      endsAt: { type: string, format: date-time }
      prices: { type: array, items: { $ref: ClosingPrice } }
      doubtfulPrices:
        type: array
        items:
          type: object
          properties:
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ symbol, price ]
      rates: { type: array, items: { $ref: SwapRate } }
      totals:
        type: array
        items:
          type: object
          properties:
            currency: { type: string }
            swaps: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            conversionFees: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            converted: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ currency, swaps, conversionFees, converted ]
      withoutRate: { type: array, items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" } }
      financedTwice:
        type: array
        items:
          type: object
          properties:
            accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
          required: [ accountId, symbol ]
      unconverted:
        type: array
        items:
          type: object
          properties: { plan: { type: string }, neededDecimals: { type: integer } }
          required: [ plan, neededDecimals ]
      unrevised:
        type: array
        items:
          type: object
          properties:
            accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
            from:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
          required: [ accountId, from ]
    required: [ day, endsAt, prices, rates, totals, withoutRate, financedTwice, unrevised ]
  ClosingPrice:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      converts: { type: boolean }
      price: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      source: { type: [ string, "null" ] }
      pricedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
    required: [ symbol, converts, price, source, pricedAt ]
  DayList:
    type: object
    properties:
      accounts:
        type: array
        items:
          type: object
          properties:
            accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
            closed:
              anyOf:
                - type: object
                  properties: { by: { type: string }, reason: { type: string }, at: { type: string, format: date-time } }
                  required: [ by, reason, at ]
                - { type: "null" }
            coveredBy:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
          required: [ accountId, closed ]
      nextCursor: { type: [ string, "null" ] }
    required: [ accounts, nextCursor ]
  OpenDays:
    type: object
    properties:
      days:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            accounts: { type: integer }
          required: [ day, accounts ]
    required: [ days ]
  Unresolved:
    type: object
    properties:
      accounts:
        type: array
        items:
          type: object
          properties:
            accountId: { type: [ string, "null" ] }
            breaks: { type: integer }
            reports: { type: integer }
            adjustments: { type: integer }
            orders: { type: integer }
          required: [ accountId, breaks, reports, adjustments, orders ]
    required: [ accounts ]
  DayReport:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
      closed:
        anyOf:
          - type: object
            properties: { by: { type: string }, reason: { type: string }, at: { type: string, format: date-time } }
            required: [ by, reason, at ]
          - { type: "null" }
      coveredBy:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      replaces:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            closedAt: { type: string, format: date-time }
          required: [ day, closedAt ]
      valuation: { $ref: DayValuation }
      exchangeRates:
        type: array
        items:
          type: object
          properties: { symbol: { type: string }, price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ symbol, price ]
      realisedProfits:
        type: array
        items:
          type: object
          properties: { currency: { type: string }, realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ currency, realisedProfit ]
      balances: { type: array, items: { $ref: DayBalance } }
      positions:
        type: array
        items:
          type: object
          properties:
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            currency: { type: [ string, "null" ] }
            opening:
              type: object
              properties:
                quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              required: [ quantity, averagePrice ]
            closing:
              type: object
              properties:
                quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              required: [ quantity, averagePrice ]
            realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            closingPrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            unrealisedProfit: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            swap:
              type: object
              properties:
                rate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                unit: { type: string, enum: [ points, percent ] }
                days: { type: integer }
              required: [ rate, unit, days ]
            broker:
              type: array
              items:
                type: object
                properties:
                  source: { type: string }
                  quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                  at: { type: string, format: date-time }
                required: [ source, quantity, at ]
          required: [ symbol, currency, opening, closing, realisedProfit, broker ]
      trades:
        type: array
        items:
          type: object
          properties:
            source: { type: string }
            executionId: { type: string }
            clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            side: { type: string, enum: [ buy, sell ] }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            effectiveQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            effectivePrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            amendedBy: { type: [ string, "null" ] }
            executedAt: { type: string, format: date-time }
            bookedAt: { type: string, format: date-time }
            fees:
              type: array
              items:
                type: object
                properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
                required: [ currency, amount ]
            commission:
              type: object
              properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
              required: [ currency, amount ]
            cause: { type: string, enum: [ order, entry, stopLoss, takeProfit, slice, close, closeOut ] }
            groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
            realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            profitCurrency: { type: string }
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            closeOut: { type: boolean }
          required:
            - source
            - executionId
            - clientOrderId
            - symbol
            - side
            - quantity
            - price
            - effectiveQuantity
            - effectivePrice
            - amendedBy
            - executedAt
            - bookedAt
            - day
      changes:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            type: { type: string, enum: [ BUST, CORRECT, OPENING_BALANCE, TRANSFER, FEE, SPLIT, RENAMING, OTHER ] }
            id: { type: string }
            refExecutionId: { type: [ string, "null" ] }
            quantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            price: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            reason: { type: [ string, "null" ] }
            at: { type: string, format: date-time }
          required: [ day, symbol, type, id, refExecutionId, quantity, price, reason, at ]
      openOrders:
        type: array
        items:
          type: object
          properties:
            clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            side: { type: string, enum: [ buy, sell ] }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            type: { type: string, enum: [ market, limit ] }
            limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
            expireAt: { type: string, format: date-time }
            status:
              type: string
              enum: [ PENDING_NEW, NEW, UNACKNOWLEDGED, PARTIALLY_FILLED, FILLED, CANCELLED, REJECTED, EXPIRED, REFUSED ]
            cumulativeQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            acceptedAt: { type: string, format: date-time }
          required: [ clientOrderId, symbol, side, quantity, type, timeInForce, status, cumulativeQuantity, acceptedAt ]
      open:
        type: object
        properties:
          orders: { type: array, items: { $ref: Order } }
          differences: { type: array, items: { $ref: Difference } }
          adjustments: { type: integer }
        required: [ orders, differences, adjustments ]
    required: [ accountId, day, from, to, closed, realisedProfits, positions, trades, changes, open ]
  MonthReport:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      day:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      from: { type: string, format: date-time }
      to: { type: string, format: date-time }
      closed:
        anyOf:
          - type: object
            properties: { by: { type: string }, reason: { type: string }, at: { type: string, format: date-time } }
            required: [ by, reason, at ]
          - { type: "null" }
      coveredBy:
        type: string
        format: date
        pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
      replaces:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            closedAt: { type: string, format: date-time }
          required: [ day, closedAt ]
      valuation: { $ref: DayValuation }
      exchangeRates:
        type: array
        items:
          type: object
          properties: { symbol: { type: string }, price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ symbol, price ]
      realisedProfits:
        type: array
        items:
          type: object
          properties: { currency: { type: string }, realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ currency, realisedProfit ]
      balances: { type: array, items: { $ref: DayBalance } }
      positions:
        type: array
        items:
          type: object
          properties:
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            currency: { type: [ string, "null" ] }
            opening:
              type: object
              properties:
                quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              required: [ quantity, averagePrice ]
            closing:
              type: object
              properties:
                quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
              required: [ quantity, averagePrice ]
            realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            closingPrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            unrealisedProfit: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            swap:
              type: object
              properties:
                rate: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                unit: { type: string, enum: [ points, percent ] }
                days: { type: integer }
              required: [ rate, unit, days ]
            broker:
              type: array
              items:
                type: object
                properties:
                  source: { type: string }
                  quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
                  at: { type: string, format: date-time }
                required: [ source, quantity, at ]
          required: [ symbol, currency, opening, closing, realisedProfit, broker ]
      trades:
        type: array
        items:
          type: object
          properties:
            source: { type: string }
            executionId: { type: string }
            clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            side: { type: string, enum: [ buy, sell ] }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            effectiveQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            effectivePrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            amendedBy: { type: [ string, "null" ] }
            executedAt: { type: string, format: date-time }
            bookedAt: { type: string, format: date-time }
            fees:
              type: array
              items:
                type: object
                properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
                required: [ currency, amount ]
            commission:
              type: object
              properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
              required: [ currency, amount ]
            cause: { type: string, enum: [ order, entry, stopLoss, takeProfit, slice, close, closeOut ] }
            groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
            realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            profitCurrency: { type: string }
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            closeOut: { type: boolean }
          required:
            - source
            - executionId
            - clientOrderId
            - symbol
            - side
            - quantity
            - price
            - effectiveQuantity
            - effectivePrice
            - amendedBy
            - executedAt
            - bookedAt
            - day
      changes:
        type: array
        items:
          type: object
          properties:
            day:
              type: string
              format: date
              pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            type: { type: string, enum: [ BUST, CORRECT, OPENING_BALANCE, TRANSFER, FEE, SPLIT, RENAMING, OTHER ] }
            id: { type: string }
            refExecutionId: { type: [ string, "null" ] }
            quantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            price: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            reason: { type: [ string, "null" ] }
            at: { type: string, format: date-time }
          required: [ day, symbol, type, id, refExecutionId, quantity, price, reason, at ]
      openOrders:
        type: array
        items:
          type: object
          properties:
            clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            side: { type: string, enum: [ buy, sell ] }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            type: { type: string, enum: [ market, limit ] }
            limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
            expireAt: { type: string, format: date-time }
            status:
              type: string
              enum: [ PENDING_NEW, NEW, UNACKNOWLEDGED, PARTIALLY_FILLED, FILLED, CANCELLED, REJECTED, EXPIRED, REFUSED ]
            cumulativeQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            acceptedAt: { type: string, format: date-time }
          required: [ clientOrderId, symbol, side, quantity, type, timeInForce, status, cumulativeQuantity, acceptedAt ]
      open:
        type: object
        properties:
          orders: { type: array, items: { $ref: Order } }
          differences: { type: array, items: { $ref: Difference } }
          adjustments: { type: integer }
        required: [ orders, differences, adjustments ]
      month: { type: string, pattern: "^[12]\\d{3}-(0[1-9]|1[0-2])$" }
      lastEnded:
        type: object
        properties:
          day:
            type: string
            format: date
            pattern: ^(?:(?:\d\d[2468][048]|\d\d[13579][26]|\d\d0[48]|[02468][048]00|[13579][26]00)-02-29|\d{4}-(?:(?:0[13578]|1[02])-(?:0[1-9]|[12]\d|3[01])|(?:0[469]|11)-(?:0[1-9]|[12]\d|30)|(?:02)-(?:0[1-9]|1\d|2[0-8])))$
          valuation: { $ref: DayValuation }
        required: [ day, valuation ]
    required: [ accountId, day, from, to, closed, realisedProfits, positions, trades, changes, open, month ]
  FoundOrders:
    type: object
    properties: { orders: { type: array, items: { $ref: OrderWithFees } }, nextCursor: { type: [ string, "null" ] } }
    required: [ orders, nextCursor ]
  OrderWithFees:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      type: { type: string, enum: [ market, limit ] }
      limitPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      stopPrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
      expireAt: { type: string, format: date-time }
      reduceOnly: { type: boolean }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      role: { type: string, enum: [ entry, stopLoss, takeProfit, slice ] }
      closeOut: { type: boolean }
      status:
        type: string
        enum: [ PENDING_NEW, NEW, UNACKNOWLEDGED, PARTIALLY_FILLED, FILLED, CANCELLED, REJECTED, EXPIRED, REFUSED ]
      refusalCode: { type: string }
      cumulativeQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      averagePrice: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      overfilled: { type: boolean }
      attention: { type: [ string, "null" ] }
      cancelRequestedAt: { type: string, format: date-time }
      cancelRejections: { type: integer, minimum: 1 }
      replacement: { $ref: Replacement }
      rejectionReason: { type: string }
      expiryReason: { type: string }
      venueOrderId: { type: string }
      acceptedAt: { type: string, format: date-time }
      updatedAt: { type: string, format: date-time }
      venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
      routedBy: { type: string, enum: [ request, position, rule, failover ] }
      fees:
        type: array
        items:
          type: object
          properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ currency, amount ]
      commission:
        type: object
        properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
        required: [ currency, amount ]
    required:
      - accountId
      - clientOrderId
      - symbol
      - side
      - quantity
      - type
      - timeInForce
      - status
      - cumulativeQuantity
      - averagePrice
      - overfilled
      - attention
      - acceptedAt
      - updatedAt
  OrderLife:
    type: object
    properties:
      order: { $ref: Order }
      answer:
        anyOf:
          - type: object
            properties:
              statusCode: { type: integer }
              body: { type: string }
              requestHash: { type: string }
              receivedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
              answeredAt: { type: string, format: date-time }
            required: [ statusCode, body, requestHash, receivedAt, answeredAt ]
          - { type: "null" }
      quote: { anyOf: [ { type: object, propertyNames: { type: string } }, { type: "null" } ] }
      events: { type: array, items: { $ref: OrderEvent } }
      duplicates: { type: array, items: { $ref: Duplicate } }
      setAside: { type: array, items: { $ref: SetAsideExecution } }
      actions: { type: array, items: { $ref: LogEntry } }
      attention: { type: array, items: { type: string } }
      check: { $ref: OrderCheck }
      unresolved: { type: boolean }
    required: [ order, answer, quote, events, duplicates, setAside, actions, attention, unresolved ]
  Duplicate:
    type: object
    properties:
      source: { type: [ string, "null" ] }
      type: { type: string }
      executionId: { type: [ string, "null" ] }
      count: { type: integer }
      lastAt: { type: string, format: date-time }
    required: [ source, type, executionId, count, lastAt ]
  LogEntry:
    type: object
    properties:
      id: { type: [ string, "null" ] }
      at: { type: string, format: date-time }
      action: { type: string }
      subject: { type: string }
      detail: { type: string }
      reason: { type: string }
      by: { type: string }
      before: { anyOf: [ { type: object, propertyNames: { type: string } }, { type: "null" } ] }
      after: { anyOf: [ { type: object, propertyNames: { type: string } }, { type: "null" } ] }
      sameAccount: { type: boolean }
    required: [ id, at, action, subject, reason, by, before, after, sameAccount ]
  OrderCheck:
    type: object
    properties: { confirmedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] } }
    required: [ confirmedAt ]
  OrderCount:
    type: object
    properties:
      orders: { type: integer }
      openOrders: { type: integer }
      cancelsRequested: { type: integer }
      accounts: { type: integer }
      accountIds: { type: array, items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" } }
      protectiveStops: { type: integer }
    required: [ orders, openOrders, cancelsRequested, accounts, accountIds ]
  OrderEventList:
    type: object
    properties: { events: { type: array, items: { $ref: OrderEvent } } }
    required: [ events ]
  OrderStepList:
    type: object
    properties:
      steps: { type: array, items: { $ref: OrderStep } }
      total:
        type: object
        properties:
          status:
            type: string
            enum: [ PENDING_NEW, NEW, UNACKNOWLEDGED, PARTIALLY_FILLED, FILLED, CANCELLED, REJECTED, EXPIRED, REFUSED ]
          durationMs: { type: integer }
        required: [ status, durationMs ]
      traceId: { type: string }
    required: [ steps, traceId ]
  OrderStep:
    type: object
    properties:
      name: { type: string }
      parties: { type: array, items: { type: string, enum: [ tekil, adapter, venue ] } }
      startedAt: { type: string, format: date-time }
      durationMs: { type: integer }
      isLongest: { type: boolean }
      isOpen: { type: boolean }
    required: [ name, parties, startedAt, durationMs ]
  WorkflowRunList: { type: object, properties: { runs: { type: array, items: { $ref: WorkflowRun } } }, required: [ runs ] }
  WorkflowRun:
    type: object
    properties:
      workflowId: { type: string }
      runId: { type: string }
      status: { type: string }
      startedAt: { type: string, format: date-time }
      closedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      activities:
        type: array
        items:
          type: object
          properties:
            name: { type: string }
            attempt: { type: integer }
            lastFailure: { type: [ string, "null" ] }
            nextAttemptAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
          required: [ name, attempt, lastFailure, nextAttemptAt ]
    required: [ workflowId, runId, status, startedAt, closedAt, activities ]
  VenueMessages:
    type: object
    properties:
      commands:
        type: array
        items:
          type: object
          properties:
            sentAt: { type: string, format: date-time }
            content: { type: object, propertyNames: { type: string } }
          required: [ sentAt, content ]
      reports:
        type: array
        items:
          type: object
          properties:
            receivedAt: { type: string, format: date-time }
            raw: { type: string }
            fault: { type: [ string, "null" ] }
          required: [ receivedAt, raw, fault ]
      sent:
        type: array
        items:
          type: object
          properties: { sentAt: { type: string, format: date-time }, raw: { type: string } }
          required: [ sentAt, raw ]
      duplicates: { type: array, items: { $ref: Duplicate } }
    required: [ commands, reports ]
  AllPositionsPage:
    type: object
    properties: { positions: { type: array, items: { $ref: Position } }, nextCursor: { type: [ string, "null" ] } }
    required: [ positions, nextCursor ]
  PositionLife:
    type: object
    properties:
      position: { $ref: Position }
      venues:
        type: array
        items:
          type: object
          properties:
            venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ venue, quantity ]
      changes: { type: array, items: { $ref: PositionChange } }
      fills: { type: array, items: { $ref: Fill } }
    required: [ position, changes, fills ]
  AllFillsPage:
    type: object
    properties: { fills: { type: array, items: { $ref: AccountFill } }, nextCursor: { type: [ string, "null" ] } }
    required: [ fills, nextCursor ]
  AccountFill:
    type: object
    properties:
      source: { type: string }
      executionId: { type: string }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      price: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      effectiveQuantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      effectivePrice: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      amendedBy: { type: [ string, "null" ] }
      executedAt: { type: string, format: date-time }
      bookedAt: { type: string, format: date-time }
      fees:
        type: array
        items:
          type: object
          properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
          required: [ currency, amount ]
      commission:
        type: object
        properties: { currency: { type: string }, amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" } }
        required: [ currency, amount ]
      cause: { type: string, enum: [ order, entry, stopLoss, takeProfit, slice, close, closeOut ] }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      profitCurrency: { type: string }
      displayProfit:
        type: object
        properties: { amount: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, currency: { type: string } }
        required: [ amount, currency ]
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      notional: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
      currency: { type: [ string, "null" ] }
    required:
      - source
      - executionId
      - clientOrderId
      - symbol
      - side
      - quantity
      - price
      - effectiveQuantity
      - effectivePrice
      - amendedBy
      - executedAt
      - bookedAt
      - accountId
      - notional
      - currency
  AllProfitsPage:
    type: object
    properties: { profits: { type: array, items: { $ref: PeriodProfit } }, nextCursor: { type: [ string, "null" ] } }
    required: [ profits, nextCursor ]
  PeriodProfit:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      realisedProfit: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
    required: [ accountId, symbol, realisedProfit ]
  Overview:
    type: object
    properties:
      tasks:
        type: array
        items:
          type: object
          properties:
            kind: { type: string, enum: [ quarantined, parked, attention, unacknowledged, differences ] }
            count: { type: integer }
            oldestAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
          required: [ kind, count, oldestAt ]
      checks:
        type: array
        items:
          type: object
          properties: { name: { type: string }, isGood: { type: boolean }, detail: { type: string } }
          required: [ name, isGood, detail ]
      margin:
        type: array
        items:
          type: object
          properties:
            kind: { type: string, enum: [ CLOSE_OUT, UNKNOWN, NEGATIVE ] }
            count: { type: integer }
            accountIds: { type: array, items: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" } }
            oldestAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
          required: [ kind, count, accountIds, oldestAt ]
      minutes:
        type: array
        items:
          type: object
          properties:
            minute: { type: string, format: date-time }
            accepted: { type: integer }
            refused: { type: object, propertyNames: { type: string }, additionalProperties: { type: integer } }
            fills: { type: integer }
            duplicates: { type: object, propertyNames: { type: string }, additionalProperties: { type: integer } }
            answerMs: { anyOf: [ { type: integer }, { type: "null" } ] }
          required: [ minute, accepted, refused, fills, duplicates, answerMs ]
      slowAnswerMs: { anyOf: [ { type: integer }, { type: "null" } ] }
    required: [ tasks, checks, minutes, slowAnswerMs ]
  LightList: { type: object, properties: { lights: { type: array, items: { $ref: Light } } }, required: [ lights ] }
  Light:
    type: object
    properties:
      name:
        type: string
        enum: [ risk, recovery, trading, venue states, new orders, quotes, venues, executions, system ]
      state: { type: string, enum: [ good, unknown, warn, halted ] }
      text: { type: string }
    required: [ name, state, text ]
  SourceList: { type: object, properties: { sources: { type: array, items: { type: string } } }, required: [ sources ] }
  OperatorLog:
    type: object
    properties: { entries: { type: array, items: { $ref: LogEntry } }, nextCursor: { type: [ string, "null" ] } }
    required: [ entries, nextCursor ]
  RiskList:
    type: object
    properties: { risks: { type: array, items: { $ref: Risk } }, closedAccounts: { $ref: ClosedHolders } }
    required: [ risks ]
  Risk:
    type: object
    properties:
      kind:
        type: string
        enum: [ CLOSING, UNCOVERED, UNKNOWN, MARGIN_CALL, DEBT, UNVALUED, NO_TERMS, NO_STOP, CLOSED_OUT ]
      count: { type: integer }
      first:
        type: array
        items:
          type: object
          properties:
            accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
            displayName: { type: [ string, "null" ] }
            clientOrderId: { type: [ string, "null" ] }
            detail: { type: [ string, "null" ] }
            since: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
            currency: { anyOf: [ { type: string, pattern: "^[A-Z0-9]{2,10}$" }, { type: "null" } ] }
            equity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            initialMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            maintenanceMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
          required:
            - accountId
            - displayName
            - clientOrderId
            - detail
            - since
            - currency
            - equity
            - initialMargin
            - maintenanceMargin
    required: [ kind, count, first ]
  ClosedHolders:
    type: object
    properties:
      count: { type: integer }
      first:
        type: array
        items:
          type: object
          properties:
            accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
            holds: { type: array, items: { type: string } }
          required: [ accountId, holds ]
    required: [ count, first ]
  AllowedQuantity:
    type: object
    properties:
      allowedQuantity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
      code: { type: [ string, "null" ] }
    required: [ allowedQuantity, code ]
  AccountList:
    type: object
    properties: { accounts: { type: array, items: { $ref: Account } }, nextCursor: { type: [ string, "null" ] } }
    required: [ accounts ]
  Account:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      openOrders: { type: integer }
      displayName: { type: string }
      openedAt: { type: string, format: date-time }
      closedAt: { type: string, format: date-time }
    required: [ accountId, openOrders ]
  AccountState:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      plan: { type: [ string, "null" ] }
      openedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      closedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
    required: [ accountId, plan, openedAt, closedAt ]
  PendingAccount:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      outcome: { type: string, const: pending }
      detail: { type: string }
    required: [ accountId, outcome, detail ]
  AccountName:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      displayName: { anyOf: [ { type: string, minLength: 1, maxLength: 100 }, { type: "null" } ] }
    required: [ accountId, displayName ]
  GateBoard:
    type: object
    properties:
      feeds:
        type: array
        items:
          type: object
          properties:
            feed: { type: string }
            session: { type: [ string, "null" ] }
            lost: { type: string }
            lines:
              type: array
              items:
                type: object
                properties: { line: { type: string }, silenceMs: { type: [ number, "null" ] }, alive: { type: boolean } }
                required: [ line, silenceMs, alive ]
          required: [ feed, session, lost, lines ]
      symbols: { type: array, items: { $ref: GateVerdict } }
      matching: { type: number }
      next: { type: [ string, "null" ] }
    required: [ feeds, symbols, matching, next ]
  GateVerdict:
    type: object
    properties:
      symbol: { type: string }
      verdict: { type: string, enum: [ open, closed ] }
      code: { type: string, enum: [ NO_QUOTE, STALE_QUOTE, STALE_AT_SOURCE, SUSPECT_QUOTE, CLOCK_OFFSET ] }
      reason: { type: string }
      feed: { type: [ string, "null" ] }
      session: { type: [ string, "null" ] }
      lastSequence: { type: [ string, "null" ] }
      silenceMs: { type: [ number, "null" ] }
      sourceAgeMs: { type: [ number, "null" ] }
      clockOffsetMs: { type: [ number, "null" ] }
      suspect: { type: boolean }
      suspectSince: { type: [ string, "null" ] }
      lost: { type: string }
      bid: { type: [ number, "null" ] }
      ask: { type: [ number, "null" ] }
      allowsZero: { type: boolean }
      decidedAt: { type: string }
    required:
      - symbol
      - verdict
      - feed
      - session
      - lastSequence
      - silenceMs
      - sourceAgeMs
      - clockOffsetMs
      - suspect
      - suspectSince
      - lost
      - bid
      - ask
      - decidedAt
  QuoteMinutes:
    type: object
    properties:
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      stepMinutes: { type: integer }
      minutes:
        type: array
        items:
          type: object
          properties:
            minute: { type: string, format: date-time }
            bid: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            ask: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            lowestBid: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
            highestAsk: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
          required: [ minute, bid, ask, lowestBid, highestAsk ]
    required: [ symbol, stepMinutes, minutes ]
  QuoteClosures:
    type: object
    properties:
      closures:
        type: array
        items:
          type: object
          properties:
            symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
            code:
              type: string
              enum: [ NO_QUOTE, STALE_QUOTE, STALE_AT_SOURCE, SUSPECT_QUOTE, CLOCK_OFFSET, GATE_UNAVAILABLE ]
            from: { type: string, format: date-time }
            to: { type: string, format: date-time }
          required: [ symbol, code, from, to ]
    required: [ closures ]
  FixSessionList:
    type: object
    properties: { sessions: { type: array, items: { $ref: FixSession } } }
    required: [ sessions ]
  FixSession:
    type: object
    properties:
      adapter: { type: string }
      state: { type: string, enum: [ up, down, numbers_lost, no_answer ] }
      isOutsideSchedule: { type: boolean }
      source: { type: [ string, "null" ] }
      nextNumberToReceive: { anyOf: [ { type: integer }, { type: "null" } ] }
      nextNumberToSend: { anyOf: [ { type: integer }, { type: "null" } ] }
      logons: { anyOf: [ { type: integer }, { type: "null" } ] }
      lastMessageAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      executionsWaiting: { anyOf: [ { type: integer }, { type: "null" } ] }
      reportsSetAside: { anyOf: [ { type: integer }, { type: "null" } ] }
    required:
      - adapter
      - state
      - source
      - nextNumberToReceive
      - nextNumberToSend
      - logons
      - lastMessageAt
      - executionsWaiting
      - reportsSetAside
  Recovery:
    type: object
    properties:
      isNeeded: { type: boolean }
      isRunning: { type: boolean }
      latest:
        anyOf:
          - type: object
            properties:
              startedAt: { type: string, format: date-time }
              endedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
              progress: { type: array, items: { type: string } }
              left: { type: array, items: { type: string } }
              isSeen: { type: boolean }
            required: [ startedAt, endedAt, progress, left, isSeen ]
          - { type: "null" }
      lostActions: { type: array, items: { $ref: LostAction } }
    required: [ isNeeded, isRunning, latest, lostActions ]
  LostAction:
    type: object
    properties: { number: { type: integer }, text: { type: string }, canBeApplied: { type: boolean } }
    required: [ number, text, canBeApplied ]
  ApiKeyList: { type: object, properties: { keys: { type: array, items: { $ref: ApiKey } } }, required: [ keys ] }
  ApiKey:
    type: object
    properties:
      keyId: { type: string }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      scope: { type: string }
      mayMoveMoney: { type: boolean }
      backend: { type: array, items: { type: string } }
      addresses: { anyOf: [ { type: array, items: { type: string } }, { type: "null" } ] }
      createdAt: { type: string, format: date-time }
      expiresAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      revokedAt: { anyOf: [ { type: string, format: date-time }, { type: "null" } ] }
      person:
        type: object
        properties: { name: { type: string }, issuer: { type: string }, subject: { type: string } }
        required: [ name, issuer, subject ]
    required: [ keyId, accountId, scope, mayMoveMoney, addresses, createdAt, expiresAt, revokedAt ]
  CreatedApiKey: { type: object, properties: { keyId: { type: string }, key: { type: string } }, required: [ keyId, key ] }
  DryRun: { type: object, properties: { notes: { type: array, items: { type: string } } }, required: [ notes ] }
  Problem:
    type: object
    properties:
      type: { type: string }
      title: { type: string }
      status: { type: integer }
      code:
        type: string
        enum:
          - MALFORMED_JSON
          - INVALID_REQUEST
          - INVALID_PATH
          - IDEMPOTENCY_KEY_MISMATCH
          - UNAUTHENTICATED
          - OPERATOR_ONLY
          - NOT_PERMITTED
          - NOT_FOUND
          - ORDER_NOT_FOUND
          - POSITION_NOT_FOUND
          - EXECUTION_NOT_FOUND
          - API_KEY_NOT_FOUND
          - DIFFERENCE_NOT_FOUND
          - ADJUSTMENT_NOT_FOUND
          - STATEMENT_NOT_FOUND
          - METHOD_NOT_ALLOWED
          - PAYLOAD_TOO_LARGE
          - UNSUPPORTED_MEDIA_TYPE
          - IDEMPOTENCY_KEY_REUSED
          - REPLACE_ID_REUSED
          - TRANSFER_ID_REUSED
          - ORDER_NOT_CANCELLABLE
          - REPLACE_REFUSED
          - REPLACE_PENDING
          - CHANGED_MEANWHILE
          - ALREADY_DECIDED
          - DECISION_IMPOSSIBLE
          - NO_QUOTE
          - STALE_QUOTE
          - STALE_AT_SOURCE
          - SUSPECT_QUOTE
          - CLOCK_OFFSET
          - EXPIRED
          - EXPIRE_AT_PASSED
          - ABANDONED
          - INVALID_FOR_SYMBOL
          - LIMIT_EXCEEDED
          - INSUFFICIENT_FUNDS
          - REDUCE_ONLY
          - TRADING_HALTED
          - VENUE_UNAVAILABLE
          - VENUE_REQUIRED
          - RATE_LIMITED
          - OVERLOADED
          - ORDERS_MISSING
          - GATE_UNAVAILABLE
          - TEMPORAL_UNAVAILABLE
          - DATABASE_UNAVAILABLE
          - DEADLINE_EXCEEDED
          - INTERNAL
      detail: { type: string }
      requestId: { type: string }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      errors:
        type: array
        items:
          type: object
          properties: { field: { type: string }, message: { type: string } }
          required: [ field, message ]
      fields: { type: array, items: { type: string } }
      changes:
        type: array
        items:
          type: object
          properties: { name: { type: string }, expected: {}, present: {} }
          required: [ name, expected, present ]
      wasRefused: { type: boolean }
      resumeAfter: { type: integer }
      undecided: { type: boolean }
      lastFailure: { type: string }
      orderStatus:
        type: string
        enum: [ PENDING_NEW, NEW, UNACKNOWLEDGED, PARTIALLY_FILLED, FILLED, CANCELLED, REJECTED, EXPIRED, REFUSED ]
      limit: { type: string }
      venues:
        type: array
        items:
          type: object
          properties:
            venue: { type: string, pattern: "^[a-z][a-z0-9-]{0,31}$" }
            quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          required: [ venue, quantity ]
      replaceId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      groupId: { type: string, pattern: "^[\\x21-\\x7e]{1,100}$" }
      changeId: { type: string }
      closeId: { type: string }
      inTheWay: { type: array, items: { type: string } }
      keyId: { type: string }
    required: [ type, title, status, code ]
  InstrumentNameOutput:
    type: object
    properties:
      source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      name: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      unit: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      quantityStep: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      priceStep: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ name, symbol ]
  OrderResultCase1:
    type: object
    properties: { status: { type: number, const: 201 }, headers: { $ref: OrderResultHeaders }, body: { $ref: Order } }
    required: [ status, headers, body ]
  OrderResultCase2:
    type: object
    properties:
      status: { type: number, const: 202 }
      headers: { $ref: OrderResultHeaders }
      body: { $ref: PendingOrder }
    required: [ status, headers, body ]
  OrderResultCase3:
    type: object
    properties: { status: { type: integer, minimum: 400 }, headers: { $ref: OrderResultHeaders }, body: { $ref: Problem } }
    required: [ status, headers, body ]
  MarginHistoryEntryCase2:
    type: object
    properties:
      number: { type: integer, exclusiveMinimum: 0 }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      recordedAt: { type: string, format: date-time }
      type: { type: string, const: CLOSING_ORDER }
      detail:
        type: object
        properties:
          clientOrderId: { type: string }
          symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
          side: { type: string, enum: [ buy, sell ] }
          quantity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          currency: { type: string, pattern: "^[A-Z0-9]{2,10}$" }
          equity: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
          initialMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
          maintenanceMargin: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
          prices:
            type: object
            propertyNames: { type: string }
            additionalProperties: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
          bestCase:
            type: object
            properties:
              equity: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
              initialMargin: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
              maintenanceMargin: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
            required: [ equity, initialMargin, maintenanceMargin ]
          bands:
            type: object
            propertyNames: { type: string }
            additionalProperties:
              type: object
              properties:
                low: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
                high: { anyOf: [ { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }, { type: "null" } ] }
                isDoubtful: { type: boolean }
              required: [ low, high, isDoubtful ]
          profits:
            type: object
            propertyNames: { type: string }
            additionalProperties: { type: string, pattern: "^-?[0-9]+(\\.[0-9]+)?$" }
          cancelled: { type: array, items: { type: string } }
          passedOver:
            type: array
            items:
              type: object
              properties:
                symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
                venue: { type: string }
                obstacle: { type: string }
              required: [ symbol, venue, obstacle ]
        required: [ clientOrderId, symbol, side, quantity, currency, equity, initialMargin, maintenanceMargin, prices ]
    required: [ number, accountId, recordedAt, type, detail ]
