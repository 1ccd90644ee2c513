import { settleWithin } from '../../platform/deadline';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { FixEngine, type EngineOptions } from '../../fix/fix-engine';
import { withExtras, type FixFields, type FixValue } from '../../fix/fix-message';
import { engineSettings, logonFields, type Address, type Login } from '../../fix/session-settings';
import { createAlarmLog } from '../alarm-log';
import { FixQuotes, type FixQuotesOptions } from './fix-quotes';
import type { QuoteSettings } from './quote-settings';

export interface FixFeedOptions extends Pick<FixQuotesOptions, 'feed' | 'thresholds' | 'maxClockDriftMs'> {
  readonly settings: QuoteSettings;
  /** The address to connect to. It differs from the venue's if TLS is added on the way. */
  readonly address: Address;
  readonly engine: Pick<EngineOptions, 'java' | 'folder'>;
  readonly login: Login;
}

export interface FixFeed {
  readonly source: FixQuotes;
  /** Resolves when every symbol has a price, or after `timeoutMs`. */
  readonly waitForData: (timeoutMs: number) => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Questions within the silence that the gate allows. One of them may be late. */
const QUESTIONS_PER_SILENCE = 3;
const MIN_QUESTION_INTERVAL_MS = 250;
/** The start of the engine and the logon take some seconds. */
const LOGON_TIMEOUT_MS = 15_000;
/** The venue has left out messages. It may never repeat them, so the session begins anew. */
const GAP = /seq.*too high/i;
const TEST_REQUEST: FixFields = new Map([
  [35, '1'],
  [112, 'quotes'],
]);

/** Subscribes to the quotes of a FIX session, again after each logon, until it is closed. */
export function openFixFeed(options: FixFeedOptions, metrics: Metrics, logger: Logger): FixFeed {
  const { feed, settings, address, login, thresholds } = options;
  const instruments = Object.entries(settings.instruments);
  const symbols = new Map(instruments.map(([symbol, { name = symbol }]) => [name, symbol]));
  const instrumentTag = Number(settings.instrumentTag);
  const onAlarm = createAlarmLog(logger);
  const source = new FixQuotes(
    { ...options, symbols, instrumentTag, depth: settings.depth, onAlarm },
    metrics,
  );
  let resolveComplete: () => void = () => undefined;
  const complete = new Promise<void>((resolve) => (resolveComplete = resolve));
  const send = (message: FixFields): void => {
    // A message that isn't sent belongs to a connection that is lost.
    engine.send(message, Number.MAX_SAFE_INTEGER).catch(() => undefined);
  };
  const beginAnew = (cause: 'gap' | 'unread'): void => {
    metrics.quoteResyncs.inc({ feed, cause });
    source.disconnected();
    engine.reconnect();
  };
  const engine = new FixEngine(
    {
      ...options.engine,
      settings: engineSettings({ ...settings, numbers: 'restart' }, address),
      logonFields: logonFields(login, settings.fields.A),
    },
    {
      onUp: () => {
        source.connected();
        metrics.quoteStreamConnections.inc({ feed, outcome: 'opened' });
        for (const name of symbols.keys()) send(subscriptionTo(name, settings));
      },
      onDown: () => {
        source.disconnected();
      },
      onMessage: (message) => {
        const isRefusal = message.get(35) !== 'W' && message.get(58) !== undefined;
        if (isRefusal) logger.warn({ feed, message: message.readable }, 'the venue refuses to send quotes');
        if (!source.receive(message)) beginAnew('unread');
        if (source.symbols().length === symbols.size) resolveComplete();
        return Promise.resolve();
      },
      onRefused: () => {
        beginAnew('unread');
      },
      onLogout: (text) => {
        logger.warn({ feed, text }, 'the venue has ended the session for quotes');
      },
      onEvent: (text) => {
        if (GAP.test(text)) beginAnew('gap');
      },
    },
    logger,
  );
  // The answer proves that everything before it has arrived, also when no price changes.
  const intervalMs = Math.max(MIN_QUESTION_INTERVAL_MS, thresholds.maxSilenceMs / QUESTIONS_PER_SILENCE);
  const questions = setInterval(() => {
    send(TEST_REQUEST);
  }, intervalMs);
  return {
    source,
    waitForData: (timeoutMs) =>
      settleWithin(complete, Math.max(timeoutMs, LOGON_TIMEOUT_MS), () => undefined),
    close: async () => {
      clearInterval(questions);
      await engine.stop();
    },
  };
}

/** A request for the bid and the ask of one instrument, and all of their changes. */
export function subscriptionTo(name: string, { instrumentTag, depth, fields }: QuoteSettings): FixFields {
  const instrument = withExtras(new Map([[Number(instrumentTag), name]]), fields.instrument);
  const request: [number, FixValue][] = [
    [35, 'V'],
    [262, name],
    [263, '1'],
    [264, String(depth)],
    // Increments (1) are only worth their trouble if there is more than one price of each side.
    [265, depth === 1 ? '0' : '1'],
    [267, [new Map([[269, '0']]), new Map([[269, '1']])]],
    [146, [instrument]],
  ];
  return withExtras(new Map(request), fields.V);
}
