sent:
  instrumentLine:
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
    required: [ symbol, baseCurrency, quoteCurrency, lotSize, tickSize, minQuantity, maxQuantity ]
  statementTrade:
    type: object
    properties:
      executionId: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      clientOrderId: { type: string, pattern: "^[\\x21-\\x7e]{1,128}$" }
      symbol: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      side: { type: string, enum: [ buy, sell ] }
      quantity: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      price: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
      executedAt: { type: string, format: date-time }
      busted: { anyOf: [ { type: boolean }, { type: string, const: "true" }, { type: string, const: "false" } ] }
    required: [ symbol, side, quantity, price, executedAt ]
  statementPosition:
    type: object
    properties:
      accountId: { type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$" }
      symbol: { type: string, pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$" }
      position: { type: string, pattern: "^-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,18})?$" }
    required: [ accountId, symbol, position ]
  statementFormat: { $ref: StatementFormat }
definitions:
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
known:
  tekil statement fills:
    - 1. source
    - 2. executionId
    - 3. clientOrderId
    - 4. symbol
    - 5. side
    - 6. quantity
    - 7. price
    - 8. effectiveQuantity
    - 9. effectivePrice
    - 10. amendedBy
    - 11. executedAt
    - 12. bookedAt
    - 13. fees
    - 14. cause
    - 15. groupId
    - 16. realisedProfit
    - 17. profitCurrency
  tekil statement positions: [ 1. accountId, 2. symbol, 3. quantity, 4. averagePrice, 5. realisedProfit, 6. updatedAt ]
  tekil statement profits: [ 1. day, 2. symbol, 3. realisedProfit ]
