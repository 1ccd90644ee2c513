/**
 * The dialects of venues that are known. A profile contains no address and no names of a session: those come from the venue.
 * Everything in it can be changed in the settings file.
 */
export const PROFILES = {
  standard: {},

  /** The example executor of QuickFIX/J, behind `npm start -- --venue fix`. Its ids begin at 1 with each start. */
  executor: {
    tls: false,
    targetCompId: 'EXEC',
    orderTypes: { market: '1', limit: '2' },
    tradeIds: 'derived',
    statusRequests: false,
  },

  ctrader: {
    numbers: 'restart',
    targetCompId: 'cServer',
    targetSubId: 'TRADE',
    senderSubId: 'TRADE',
    orderTypes: { market: '1', limit: '2', stop: '3' },
    timesInForce: { gtc: '1', ioc: '3', gtd: '6' },
    tradeIds: 'derived',
    tradePrices: 'derived',
    unknownOrderTexts: ['ORDER_NOT_FOUND'],
    // 500 new orders and 100 cancels a minute on demo accounts.
    maxMessagesPerSecond: 5,
    fields: {
      D: { '21': null },
      F: { '38': null, '54': null, '55': null, '60': null },
      G: { '21': null, '40': null, '54': null, '55': null, '59': null, '60': null },
      H: { '37': null, '55': null },
    },
  },

  lmax: {
    instrumentTag: '48',
    orderIds: { length: 16 },
    reconnectSeconds: 15,
    maxMessagesPerSecond: 20,
    orderTypes: { market: '1', limit: '2' },
    timesInForce: { day: '0', ioc: '3', fok: '4' },
    schedule: {
      startDay: 'Saturday',
      startTime: '22:05:00',
      endDay: 'Saturday',
      endTime: '22:00:00',
      timeZone: 'Europe/London',
    },
    fields: {
      D: { '22': '8' },
      F: { '22': '8', '37': null },
      G: { '22': '8', '37': null },
      H: { '22': '8', '37': null },
    },
  },
} as const;
