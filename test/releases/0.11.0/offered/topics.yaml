sent:
  executions:
    type: object
    properties:
      source: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      type:
        type: string
        enum:
          - NEW
          - FILL
          - CANCELLED
          - CANCEL_REJECTED
          - REPLACED
          - REPLACE_REJECTED
          - REJECTED
          - EXPIRED
          - BUST
          - CORRECT
          - STATUS
      executionId: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      refExecutionId: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ "1", "2", buy, sell, BUY, SELL ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      price: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      executedAt: { type: string, format: date-time }
      venueOrderId: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      reason: { type: string, pattern: "^[^\\ud800-\\udfff\\u0000]{0,1000}$" }
      attempt: { type: integer, minimum: 1, maximum: 1000000000 }
      orderStatus: { type: string, enum: [ LIVE, FILLED, CANCELLED, REJECTED, EXPIRED ] }
      cumulativeQuantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ source, type, executionId, accountId, clientOrderId, symbol, side, executedAt ]
  executions of type NEW:
    properties:
      source: {}
      type: {}
      executionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
    required: []
  executions of type FILL:
    properties:
      source: {}
      type: {}
      executionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      quantity: {}
      price: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
    required: [ quantity, price ]
  executions of type CANCELLED:
    properties:
      source: {}
      type: {}
      executionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
      cumulativeQuantity: {}
    required: []
  executions of type CANCEL_REJECTED:
    properties:
      source: {}
      type: {}
      executionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
      attempt: {}
    required: [ attempt ]
  executions of type REPLACED:
    properties:
      source: {}
      type: {}
      executionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
      attempt: {}
    required: [ attempt ]
  executions of type REPLACE_REJECTED:
    properties:
      source: {}
      type: {}
      executionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
      attempt: {}
    required: [ attempt ]
  executions of type REJECTED:
    properties:
      source: {}
      type: {}
      executionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
    required: []
  executions of type EXPIRED:
    properties:
      source: {}
      type: {}
      executionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
      cumulativeQuantity: {}
    required: []
  executions of type BUST:
    properties:
      source: {}
      type: {}
      executionId: {}
      refExecutionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
    required: [ refExecutionId ]
  executions of type CORRECT:
    properties:
      source: {}
      type: {}
      executionId: {}
      refExecutionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      quantity: {}
      price: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
    required: [ quantity, price, refExecutionId ]
  executions of type STATUS:
    properties:
      source: {}
      type: {}
      executionId: {}
      accountId: {}
      clientOrderId: {}
      symbol: {}
      side: {}
      executedAt: {}
      venueOrderId: {}
      reason: {}
      attempt: {}
      orderStatus: {}
    required: [ attempt, orderStatus ]
read:
  venue-commands:
    type: object
    properties:
      command: { type: string, enum: [ NEW_ORDER, CANCEL, REPLACE, STATUS_REQUEST ] }
      attempt: { type: integer, minimum: 1, maximum: 1000000000 }
      sendBy: { type: string, format: date-time }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      type: { type: string, enum: [ market, limit, stop, stop_limit ] }
      limitPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      stopPrice: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      timeInForce: { type: string, enum: [ gtc, day, ioc, fok, gtd ] }
      expireAt: { type: string, format: date-time }
    required: [ command, attempt, sendBy, accountId, clientOrderId, symbol, side, quantity, type, timeInForce ]
  order-events:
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
known:
  executions: [ min.insync.replicas=2, message.timestamp.type=LogAppendTime ]
  movements: [ min.insync.replicas=2, message.timestamp.type=LogAppendTime ]
  venue-commands: [ min.insync.replicas=2 ]
  order-events: [ min.insync.replicas=2 ]
  operator-actions: [ min.insync.replicas=2 ]
  executions.dlq: [ min.insync.replicas=2, max.message.bytes=16777216, retention.ms=604800000 ]
