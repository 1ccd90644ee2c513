import { setTimeout as sleep } from 'node:timers/promises';
import { SYMBOL, type ApiClient } from '../support/system';
import type { Exits } from './checker/exits';
import { awaitOrders } from './closes';
import type { Desk } from './margin-accounts';
import { openUnchecked } from './night/set-up';

/** Each plays one position after the other, so a slow machine gets fewer. */
const TRADERS = 2;
const COPIES = 2;
const PAUSE_MS = 1_000;
const PATH = '/v1/order-groups/moved/exits';
const MARKET = { type: 'market', timeInForce: 'gtc' };

/** `rest` waits for the venue's answers, and `close` sells 4. Any other step follows the one before at once. */
type Step = Exits | 'rest' | 'close';

interface Play {
  readonly side: 'buy' | 'sell';
  readonly exits: Exits;
  readonly steps: readonly Step[];
}

const stop = (stopPrice: string): Exits => ({ stopLoss: { stopPrice } });
const target = (limitPrice: string): Exits => ({ takeProfit: { limitPrice } });
const BOTH_EXITS = { ...stop('0.9'), ...target('1.3') };

/** In turns, with a position of 10. The venue trades at 1.08, and soon reaches 1.04 and 1.12. No play has a price twice. */
const PLAYS: readonly Play[] = [
  { side: 'buy', exits: stop('0.9'), steps: ['rest', target('1.3'), stop('0.91'), 'rest', stop('0.92')] },
  { side: 'buy', exits: BOTH_EXITS, steps: ['rest', stop('0.91'), 'close', stop('0.92'), target('1.31')] },
  { side: 'buy', exits: BOTH_EXITS, steps: ['rest', stop('1.04'), target('1.31'), 'rest', stop('0.91')] },
  { side: 'sell', exits: stop('1.3'), steps: [stop('1.29'), target('0.9'), 'rest', stop('1.28')] },
  { side: 'buy', exits: BOTH_EXITS, steps: ['rest', { takeProfit: null }, target('1.31'), stop('0.91')] },
  { side: 'buy', exits: stop('0.9'), steps: ['rest', target('1.12'), stop('0.91'), 'rest', stop('0.92')] },
  { side: 'buy', exits: target('1.3'), steps: [stop('0.9'), 'rest', { ...stop('0.91'), takeProfit: null }] },
  { side: 'buy', exits: BOTH_EXITS, steps: ['rest', { stopLoss: null }, stop('0.91'), 'rest', stop('0.92')] },
];

/** The stops of the two changes that each position gets at the end. */
const LATE_STOPS = { buy: ['0.95', '0.96'], sell: ['1.25', '1.24'] } as const;

interface Position {
  client: ApiClient;
  readonly play: Play;
  readonly changes: Exits[];
}

type Parts = Pick<Desk, 'system' | 'enter' | 'signal'>;

export interface ExitChanger {
  /** Resolves when each stop was moved a last time, so a backup lacks a change of each. */
  readonly finished: Promise<void>;
  /** Moves each stop again, and repeats all earlier changes. */
  readonly goOn: () => Promise<void>;
}

/** Opens brackets, and adds, moves and removes their exits. Each has an account of its own. They stay open for the restore. */
export function changeExits(parts: Parts): ExitChanger {
  const positions: Position[] = [];
  const trade = async (): Promise<void> => {
    while (!parts.signal.aborted) {
      // The database may be down.
      const client = await openUnchecked(parts.system).catch(() => undefined);
      if (client !== undefined) {
        const position = { client, play: PLAYS[positions.length % PLAYS.length]!, changes: [] };
        positions.push(position);
        await playPosition(parts, position);
      }
      await sleep(PAUSE_MS);
    }
  };
  const moveAll = async (turn: 0 | 1): Promise<void> => {
    for (const position of positions) {
      await change(parts, position, stop(LATE_STOPS[position.play.side][turn]));
      await submitGroup(parts, position);
    }
  };
  return {
    finished: Promise.all(Array.from({ length: TRADERS }, trade)).then(() => moveAll(0)),
    goOn: async () => {
      // A recovery doesn't bring back the keys that are newer than the backup.
      for (const position of positions)
        position.client = await parts.system.client(position.client.accountId);
      await moveAll(1);
    },
  };
}

function submitGroup({ enter }: Parts, { client, play: { side, exits } }: Position): Promise<unknown> {
  const body = { groupId: 'moved', symbol: SYMBOL, side, quantity: '10', entry: MARKET, ...exits };
  return enter(client, '/v1/order-groups', body, [201, 409]);
}

async function playPosition(parts: Parts, position: Position): Promise<void> {
  const { client, play } = position;
  const close = { closeId: 'web', quantity: '4' };
  await submitGroup(parts, position);
  for (const step of play.steps) {
    if (step === 'rest') await awaitOrders(parts, client);
    else if (step === 'close') await parts.enter(client, `/v1/positions/${SYMBOL}/close`, close, [201, 409]);
    else await change(parts, position, step);
  }
}

/** Sends a change twice at once. The earlier ones then come again, the oldest last, and must not undo it. */
async function change({ enter }: Parts, { client, changes }: Position, exits: Exits): Promise<void> {
  const send = (body: Exits) => enter(client, PATH, body, [200, 404, 409, 422]);
  const body = { changeId: `change-${changes.length + 1}`, ...exits };
  await Promise.all(Array.from({ length: COPIES }, () => send(body)));
  for (const earlier of changes.toReversed()) await send(earlier);
  changes.push(body);
}
