import type { Server } from 'node:http';
import { isIP, type AddressInfo } from 'node:net';
import express, { type ErrorRequestHandler, type Express, type Request, type RequestHandler } from 'express';
import { z } from 'zod';
import { fieldFaults, quantityField, symbolField } from '../../contracts/fields';
import type { Logger } from '../../platform/logger';
import type { CommandLog } from './command-log';
import type { SimulatedFeed } from './simulated-feed';
import type { SimulatedVenue } from './simulated-venue';
import { behaviourSettings } from './venue-behaviour';

export type FeedControls = Pick<
  SimulatedFeed,
  'setMode' | 'skip' | 'repeat' | 'newSession' | 'delaySource' | 'setPrice' | 'sendBadTick'
>;

export interface RawMessage {
  readonly key: string;
  readonly value: string;
}

export interface ControlApiParts {
  readonly venue: Pick<SimulatedVenue, 'behaviours'>;
  readonly commands: CommandLog;
  /** Publishes any message, valid or not. */
  readonly publish: (messages: readonly RawMessage[]) => Promise<void>;
  readonly feed: FeedControls;
  readonly logger: Logger;
}

const BODY_LIMIT = '2mb';
const MAX_TIMES = 10_000;

const executionRequest = z.strictObject({
  /** Published as it is, valid or not. */
  execution: z.record(z.string(), z.unknown()).optional(),
  /** The text of the message, instead of `execution`. */
  value: z.string().optional(),
  /** Default: the key of the order in `execution`. */
  key: z.string().optional(),
  times: z.number().int().min(1).max(MAX_TIMES).default(1),
});

const skipRequest = z.strictObject({ count: z.number().int().min(1).max(1_000_000).default(1) });
const priceRequest = z.strictObject({ symbol: symbolField, price: quantityField });
const delayRequest = z.strictObject({ delayMs: z.number().int().min(0).max(86_400_000) });

/**
 * Refuses requests from web pages. Any page could send them otherwise: directly, or by giving its own host name the address
 * of this machine. Such names have a dot.
 */
const refuseBrowsers: RequestHandler = (request, response, next) => {
  const { hostname, headers } = request;
  if (headers.origin === undefined && (isIP(hostname) !== 0 || /^[^.]+$/.test(hostname))) next();
  else response.status(403).json({ error: 'web pages may not use the control API' });
};

/**
 * The HTTP API that controls the simulated venue and feed. It has no authentication and must stay on a local address.
 */
function createControlApi({ venue, commands, publish, feed, logger }: ControlApiParts): Express {
  const app = express();
  app.disable('x-powered-by');
  app.use(refuseBrowsers);
  app.use(express.json({ limit: BODY_LIMIT }));

  app.get('/v1/behaviour', (_request, response) => {
    response.json(venue.behaviours);
  });
  app.put('/v1/behaviour', (request, response) => {
    venue.behaviours = behaviourSettings.parse(request.body);
    response.json(venue.behaviours);
  });
  app.post('/v1/executions', async (request, response) => {
    const { times, ...message } = executionRequest.parse(request.body);
    const raw = rawMessage(message);
    await publish(Array.from({ length: times }, () => raw));
    response.status(202).json({ published: times });
  });
  app.get('/v1/commands', (request, response) => {
    const { received, duplicates } = commands;
    response.json({ received, duplicates, commands: commands.entries(orderFilter(request)) });
  });
  addFeedRoutes(app, feed);

  app.use((_request, response) => {
    response.status(404).json({ error: 'not found' });
  });
  app.use(errorHandler(logger));
  return app;
}

/** Starts the control API. Port 0 picks a free port. */
export async function startControlApi(
  address: { readonly host: string; readonly port: number },
  parts: ControlApiParts,
): Promise<{ readonly port: number; readonly close: () => Promise<void> }> {
  const app = createControlApi(parts);
  const server = await new Promise<Server>((resolve, reject) => {
    const listening = app.listen(address.port, address.host, (error) => {
      if (error === undefined) resolve(listening);
      else reject(error);
    });
  });
  return {
    port: (server.address() as AddressInfo).port,
    close: async () => {
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
    },
  };
}

function addFeedRoutes(app: Express, feed: FeedControls): void {
  const atPrice = (method: 'setPrice' | 'sendBadTick') => (body: unknown) => {
    const { symbol, price } = priceRequest.parse(body);
    if (feed[method](symbol, Number(price))) return;
    throw new z.ZodError([
      { code: 'custom', path: ['symbol'], message: 'must be a symbol of SIMULATED_FEED_PRICES' },
    ]);
  };
  const actions: Readonly<Record<string, (body: unknown) => void>> = {
    silence: () => {
      feed.setMode('silent');
    },
    heartbeats: () => {
      feed.setMode('heartbeats');
    },
    resume: () => {
      feed.setMode('ticks');
    },
    skip: (body) => {
      feed.skip(skipRequest.parse(body ?? {}).count);
    },
    repeat: () => {
      feed.repeat();
    },
    'new-session': () => {
      feed.newSession();
    },
    delay: (body) => {
      feed.delaySource(delayRequest.parse(body).delayMs);
    },
    price: atPrice('setPrice'),
    'bad-tick': atPrice('sendBadTick'),
  };
  for (const [name, act] of Object.entries(actions)) {
    app.post(`/v1/feed/${name}`, (request, response) => {
      act(request.body);
      response.json({ feed: name });
    });
  }
}

function rawMessage(message: Omit<z.output<typeof executionRequest>, 'times'>): RawMessage {
  const { execution = {}, value = JSON.stringify(execution) } = message;
  const { accountId, clientOrderId } = execution;
  return { key: message.key ?? `order:${String(accountId)}:${String(clientOrderId)}`, value };
}

function orderFilter({ query }: Request): { accountId?: string; clientOrderId?: string } {
  const { accountId, clientOrderId } = query;
  return {
    ...(typeof accountId === 'string' ? { accountId } : {}),
    ...(typeof clientOrderId === 'string' ? { clientOrderId } : {}),
  };
}

function errorHandler(logger: Logger): ErrorRequestHandler {
  return (error: unknown, _request, response, next) => {
    if (response.headersSent) next(error);
    else if (error instanceof z.ZodError) response.status(400).json({ errors: fieldFaults(error) });
    else if (isBodyError(error)) response.status(400).json({ error: error.message });
    else {
      logger.error({ err: error }, 'a request to the control API failed');
      response.status(503).json({ error: 'the request failed; see the log' });
    }
  };
}

/** Errors of Express's body parser set `expose` if the client caused them. */
function isBodyError(error: unknown): error is Error {
  return error instanceof Error && 'expose' in error && error.expose === true;
}
