sent:
  submitOrder:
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
      waitUntil: { type: string, enum: [ answered, ended ] }
      notAfter: { type: string, format: date-time }
    required: [ clientOrderId, symbol, side, quantity, type, timeInForce, accountId ]
  submitOrderGroup:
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
      waitUntil: { type: string, enum: [ answered, ended ] }
      notAfter: { type: string, format: date-time }
      cancels: { type: string, enum: [ group, entry ] }
    required: [ groupId, symbol, side, quantity, accountId ]
read:
  submitOrder:
    type: object
    properties:
      status: { type: number, enum: [ 201, 409, 422 ] }
      replayed: { type: boolean }
      body: { anyOf: [ { $ref: Order }, { $ref: Problem } ] }
      order: { $ref: Order }
    required: [ status, replayed, body ]
  submitOrderGroup:
    type: object
    properties:
      status: { type: number, enum: [ 201, 409, 422 ] }
      replayed: { type: boolean }
      body: { anyOf: [ { $ref: OrderGroup }, { $ref: Problem } ] }
      group: { $ref: OrderGroup }
    required: [ status, replayed, body ]
definitions:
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
known:
  id of a step: rotate-1:sell
  hashed id of a step: 5f4d6cce940491a496c7f225043d88e63f0fa6972d5156eeca69bffc7c6251f7
