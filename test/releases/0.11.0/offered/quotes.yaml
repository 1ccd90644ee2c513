read:
  GET /v1/gate/{symbol}: { $ref: GateVerdict }
  GET /v1/gate: { $ref: GateVerdicts }
  GET /v1/symbols: { $ref: GateBoard }
  GET /v1/stream: { $ref: GateBoard }
definitions:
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
  GateVerdicts:
    type: object
    properties: { verdicts: { type: array, items: { $ref: GateVerdict } } }
    required: [ verdicts ]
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
