import { z } from 'zod';
import type { PublishedAction } from '../contracts/published';
import { NO_REASON } from '../db/audit-log';
import { findPublicationState } from '../db/books';
import { RECEIPT } from '../db/receipts';
import { accountChangesIn, restoreAccountChange } from '../db/recovery/lost-accounts';
import { markAsRepetition, storeLostActions, taskOf, type FoundAction } from '../db/recovery/lost-actions';
import { scheduledClosingsIn } from '../db/recovery/lost-closings';
import { isAboutNights, restoreNightAction } from '../db/recovery/lost-nights';
import { restorePlanHistory, withCopiedTerms } from '../db/recovery/lost-plans';
import { lastTransfers, restoreTransfer } from '../db/recovery/lost-transfers';
import { findUnknownActions, restoreEntries, restoreEntry } from '../db/recovery/published-actions';
import { replayOf } from '../db/recovery/replays';
import type { Setting, Values } from '../db/recovery/setting';
import { changesOf, settingOf } from '../db/recovery/settings';
import { inTransaction } from '../db/transaction';
import { withAdmin } from '../kafka/connections';
import { countDeleted, parseValue } from '../kafka/topic-reader';
import { readActions } from './action-messages';
import { countAloud, tryStep, type Recovery } from './recovery-parts';

interface Lost {
  readonly entry: PublishedAction;
  readonly setting: Setting | undefined;
}

/**
 * Restores the accounts, restrictions and transfers that the database has forgotten, and stores the other lost actions. They are stored
 * last: an interrupted run begins again, and a later one doesn't undo what operators have done since.
 * @returns what is left for a person, besides the stored actions
 */
export async function restoreActions(recovery: Recovery): Promise<string[]> {
  const { pool, say, isDryRun } = recovery;
  const published = await readActions(recovery, (messages) => findUnknownActions(pool, messages));
  for (const gap of await findGaps(recovery)) recovery.gaps.push(gap);
  const left: string[] = [];
  const restorePlans = (): Promise<string[]> => restorePlanHistory(pool, published).then(() => []);
  if (!isDryRun) left.push(...(await tryStep(recovery, 'restoring the plans', restorePlans)));
  const restored = new Set<PublishedAction>();
  left.push(...(await restoreAccounts(recovery, published, restored)));
  const others = published.filter((entry) => !restored.has(entry));
  const entries = await withCopiedTerms(pool, others);
  const lost = entries.map((entry) => ({ entry, setting: settingOf(entry) }));
  const inForce = new Map<string, Values>();
  for (const { setting, reason } of lastSettings(lost)) {
    const restore = async (): Promise<string[]> => {
      inForce.set(setting.name, await restrict(recovery, setting, reason));
      if (!isDryRun) await setting.spread?.(pool);
      return [];
    };
    left.push(...(await tryStep(recovery, `restoring the ${setting.name}`, restore)));
  }
  left.push(...(await restoreTransfers(recovery, lastTransfers(entries), restored)));
  await restoreNights(recovery, entries.filter(isAboutNights), restored);
  await restoreClosings(recovery, await scheduledClosingsIn(pool, entries), restored);
  // Only this entry says who was behind the key of a restored transfer.
  for (const entry of entries.filter(({ action }) => action === 'admit person')) {
    if (!isDryRun) await restoreEntry(pool, entry);
    restored.add(entry);
  }
  const found = classify(
    lost.filter(({ entry }) => !restored.has(entry) && entry.action !== RECEIPT),
    inForce,
  );
  if (found.length > 0) say(`lost actions of operators: ${found.length}`);
  if (isDryRun) return [...left, ...found.filter(({ state }) => state === 'waiting').map(taskOf)];
  // Receipts come last, so that the numbers of the listed actions have no gaps.
  const receipts = lost.filter(({ entry }) => entry.action === RECEIPT);
  await storeLostActions(pool, [...found, ...classify(receipts, inForce)]);
  return left;
}

/** Adds the openings and closings to `restored`. */
async function restoreAccounts(
  recovery: Recovery,
  entries: readonly PublishedAction[],
  restored: Set<PublishedAction>,
): Promise<string[]> {
  const changes = accountChangesIn(entries);
  if (changes.length === 0) return [];
  const { pool, isDryRun } = recovery;
  const counter = countAloud(
    recovery,
    `openings and closings of accounts ${isDryRun ? 'to restore' : 'restored'}`,
  );
  const left: string[] = [];
  for (const change of changes) {
    const restore = async (): Promise<string[]> => {
      if (isDryRun || (await restoreAccountChange(pool, change))) {
        restored.add(change.entry);
        if (change.join !== undefined) restored.add(change.join);
        counter.add(1);
      }
      return [];
    };
    left.push(...(await tryStep(recovery, `restoring the account ${change.entry.subject}`, restore)));
  }
  counter.end();
  return left;
}

/** Adds to `restored` those that need no person. */
async function restoreTransfers(
  recovery: Recovery,
  entries: readonly PublishedAction[],
  restored: Set<PublishedAction>,
): Promise<string[]> {
  if (entries.length === 0) return [];
  const { pool, isDryRun } = recovery;
  const counter = countAloud(recovery, isDryRun ? 'transfers to restore' : 'transfers restored');
  const left: string[] = [];
  for (const entry of entries) {
    const restore = async (): Promise<string[]> => {
      if (isDryRun || (await restoreTransfer(pool, entry))) {
        restored.add(entry);
        counter.add(1);
      }
      return [];
    };
    left.push(...(await tryStep(recovery, `restoring the transfer ${entry.subject}`, restore)));
  }
  counter.end();
  return left;
}

/** A failure ends the recovery: a later change must not be restored before an earlier one. */
async function restoreNights(
  { pool, say, isDryRun }: Recovery,
  entries: readonly PublishedAction[],
  restored: Set<PublishedAction>,
): Promise<void> {
  for (const entry of entries) if (isDryRun || (await restoreNightAction(pool, entry))) restored.add(entry);
  const { length } = entries.filter((entry) => restored.has(entry));
  if (length > 0)
    say(`nights, closing prices and swap rates ${isDryRun ? 'to restore' : 'restored'}: ${length}`);
}

const CLOSINGS_PER_STATEMENT = 500;

async function restoreClosings(
  { pool, say, isDryRun }: Recovery,
  entries: readonly PublishedAction[],
  restored: Set<PublishedAction>,
): Promise<void> {
  for (let start = 0; !isDryRun && start < entries.length; start += CLOSINGS_PER_STATEMENT)
    await restoreEntries(pool, entries.slice(start, start + CLOSINGS_PER_STATEMENT));
  for (const entry of entries) restored.add(entry);
  if (entries.length > 0) say(`statements that the schedule will close again: ${entries.length}`);
}

async function findGaps({ pool, kafka, topics: { operatorActions: topic } }: Recovery): Promise<string[]> {
  const { actionsEnd } = await findPublicationState(pool);
  const missing = (await withAdmin(kafka, (admin) => countDeleted(admin, topic))) - (actionsEnd ?? Infinity);
  return missing > 0
    ? [
        `${topic} has a gap: retention has deleted ${missing} of its messages since the backup. Check halts, limits and keys, and send the booked transfers of that time again`,
      ]
    : [];
}

/** Each setting as it was when the database was lost. */
function lastSettings(lost: readonly Lost[]): Iterable<{ setting: Setting; reason: string }> {
  const last = new Map<string, { setting: Setting; reason: string }>();
  for (const {
    entry: { reason },
    setting,
  } of lost) {
    if (setting === undefined) continue;
    const values = new Map([...(last.get(setting.name)?.setting.values ?? []), ...setting.values]);
    last.set(setting.name, { setting: { ...setting, values }, reason: reason === '' ? NO_REASON : reason });
  }
  return [...last.values()].sort(
    (one, other) => Number('spread' in one.setting) - Number('spread' in other.setting),
  );
}

const MAX_NAMED = 10;

/** Returns the values that are in force afterwards. */
function restrict(
  { pool, say, isDryRun, defaultRequestsPerSecond }: Recovery,
  setting: Setting,
  reason: string,
): Promise<Values> {
  return inTransaction(pool, async (connection) => {
    const { name } = setting;
    const current = await setting.read(connection);
    const changes = changesOf(
      { name, values: setting.restrict(current, setting.values, defaultRequestsPerSecond) },
      current,
    );
    if (changes.size === 0) return current;
    await markAsRepetition(connection, 'restrictions');
    if (!isDryRun) await setting.write(connection, changes, { by: 'tekil recover', reason });
    const what =
      changes.size > MAX_NAMED ? `${changes.size} of them` : [...changes].map(describeValue).join(', ');
    say(`${name}: ${isDryRun ? 'would be ' : ''}in force again${what === '' ? '' : ` (${what})`}`);
    return new Map([...current, ...changes]);
  });
}

function describeValue([name, value]: readonly [string, unknown]): string {
  if (value === undefined) return `${name} removed`.trim();
  if (typeof value === 'number') return String(value);
  return typeof value === 'object' && value !== null && 'value' in value
    ? `${name} ${String(value.value)}`
    : name;
}

/** Their effects come back with the orders or the next sign-on, or they have none on the database. */
const NEED_NOTHING: ReadonlySet<string> = new Set([
  ...[
    'send order',
    'cancel order',
    'replace order',
    'send order group',
    'change exits',
    'cancel order group',
    'cancel all orders',
    'ask venue',
    'refuse transfer',
    'change margin level',
    'close out',
    'close position',
    'finish recovery',
    'end recovery',
  ],
]);

/** The recovery starts missing workflows itself. A repair of an order's row has the same action, and is listed. */
function needsNothing({ action, after }: PublishedAction): boolean {
  return NEED_NOTHING.has(action) || (action === 'repair order' && after?.['workflow'] !== undefined);
}

function classify(lost: readonly Lost[], inForce: ReadonlyMap<string, Values>): FoundAction[] {
  const originals = lost.filter(({ entry }) => entry.repeats == null && !needsNothing(entry));
  const byName = new Map<string, Setting[]>();
  for (const setting of originals.flatMap((each) => each.setting ?? []))
    byName.set(setting.name, [...(byName.get(setting.name) ?? []), setting]);
  const lastSteps = new Map(originals.map(({ entry }) => [matterOf(entry), entry]));
  const waiting = new Set(
    originals.filter(({ entry, setting }) => {
      // The approval of a proposal has everything that is needed.
      if (entry.action.startsWith('propose')) return lastSteps.get(matterOf(entry)) === entry;
      if (setting === undefined || hasLostSecret(entry)) return true;
      const rivals = byName.get(setting.name) ?? [];
      const later = rivals.slice(rivals.indexOf(setting) + 1);
      return changesOf(setting, inForce.get(setting.name) ?? new Map(), later).size > 0;
    }),
  );
  return lost.map((each) => {
    const { entry, setting } = each;
    const { at, by, reason, id = at } = entry;
    const text = `${describeAction(entry)} (${[at, by, reason].filter((remark) => remark !== '').join(', ')})`;
    const canBeApplied = !hasLostSecret(entry) && (setting ?? replayOf(entry)) !== undefined;
    return { id, entry, text, canBeApplied, state: waiting.has(each) ? 'waiting' : 'settled' };
  });
}

/** The old key expires again, but the new one can't be brought back. */
function hasLostSecret({ action }: PublishedAction): boolean {
  return action === 'rotate API key';
}

/** The same for all steps of a four-eyes approval, such as `adjustment fee-1`. */
function matterOf({ action, subject }: PublishedAction): string {
  return `${action.split(' ').at(-1)} ${subject.split(' ')[0]}`;
}

/** What a trading rule says about its last change. The subject has the account and the symbol already. */
const ABOUT_CHANGE: ReadonlySet<string> = new Set([
  ...['accountId', 'symbol', 'reason', 'stateReason', 'changedAt', 'changedBy'],
]);

/** The members of an `input` that say more than the subject. */
const TELLING = /^(kind|executionId|clientOrderId|theirs|request|requestsPerSecond|scope|state|stopOrders)$/;

/** What somebody has to know to repeat an action, or to confirm it. */
function describeAction(entry: PublishedAction): string {
  const { action, subject, input = {} } = entry;
  const { scope, members } =
    action === 'change trading rule'
      ? ruleIn(entry)
      : { scope: subject, members: Object.entries(input).filter(([name]) => TELLING.test(name)) };
  const values = members.map(([name, value]) => `${name} ${describeMember(value)}`).join(', ');
  return `${action} ${scope}`.trimEnd() + (values === '' ? '' : `: ${values}`);
}

/** The subject ends with the state, or with the whole rule if 0.10.0 or earlier has published it. No account or symbol has a brace. */
function ruleIn({ subject, after }: PublishedAction): { scope: string; members: [string, unknown][] } {
  const [, scope = subject, end = ''] = /^([^{]*) (\{.*\}|\w+)$/s.exec(subject) ?? [];
  const members = Object.entries(after ?? parseValue(z.looseObject({}), end) ?? {})
    .filter(([name, value]) => !ABOUT_CHANGE.has(name) && value !== null)
    .map(([name, value]): [string, string] => [name, String(value)]);
  return { scope, members: members.filter(([, text]) => text !== '') };
}

function describeMember(value: unknown): string {
  if (value === null) return 'none';
  if (typeof value !== 'object') return typeof value === 'string' ? value : JSON.stringify(value);
  const members = Object.entries(value).map(([name, member]) => `${name} ${describeMember(member)}`);
  return `(${members.join(', ')})`;
}
