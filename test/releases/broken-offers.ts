import type { Offers, Subject } from './offered';
import { breakingChanges, type Use } from './schema-changes';

/** A change that breaks programs which were written for an earlier release. */
export interface Broken {
  /** E.g. `api Order.averagePrice`. */
  readonly place: string;
  /** E.g. `it is gone`. */
  readonly what: string;
  /** What uses it, e.g. "a client that reads `averagePrice`". */
  readonly user: string;
  /** E.g. the routes. */
  readonly uses: readonly string[];
}

type Kind = Use | 'known';

const USERS: Readonly<Record<Subject, Partial<Record<Kind, string>>>> = {
  api: { sent: 'a client that sends', read: 'a client that reads', known: 'a client that handles' },
  commands: { sent: 'a script that passes', known: 'a script that calls' },
  errors: { known: 'a client that handles' },
  files: { sent: 'a file with', known: 'a program that reads' },
  monitoring: { known: 'an alert or dashboard that uses' },
  programs: { known: 'an installation that uses' },
  quotes: { read: 'a program that reads' },
  settings: { sent: 'an installation that sets' },
  workflows: {
    sent: 'a caller that starts',
    read: 'a caller that reads the result of',
    known: 'a running workflow with the',
  },
  topics: { sent: 'a venue adapter that sends', read: 'a program that reads', known: 'an installation with' },
};

/** Compares what was offered on a subject with what is offered now. */
export function brokenOffers(subject: Subject, before: Offers, after: Offers): Broken[] {
  const found = [
    ...brokenSchemas(before, after, 'sent'),
    ...brokenSchemas(before, after, 'read'),
    ...brokenNames(before, after),
  ];
  const changes = new Map<string, Broken>();
  for (const { kind, name, field, definition, what } of found) {
    const owner = definition === '' ? `${name} ` : `${definition}.`;
    const place = `${subject} ${owner}${field}`.trimEnd();
    const change = `${place}: ${what}`;
    const uses = [...(changes.get(change)?.uses ?? []), ...(field === '' ? [] : [name])];
    const user = `${USERS[subject][kind]} \`${field === '' ? name : field}\``;
    changes.set(change, { place, what, user, uses });
  }
  return [...changes.values()];
}

/** E.g. "a client that reads `averagePrice` in GET /v1/orders/{clientOrderId} breaks: it is gone". */
export function describeBroken({ place, what, user, uses }: Broken): string {
  const [first, ...others] = new Set(uses);
  const where =
    first === undefined ? '' : ` in ${first}${others.length === 0 ? '' : ` and ${others.length} more`}`;
  return `${user}${where} breaks: ${what} (${place})`;
}

interface Found {
  readonly kind: Kind;
  readonly name: string;
  readonly definition: string;
  readonly field: string;
  readonly what: string;
}

function brokenSchemas(before: Offers, after: Offers, kind: Use): Found[] {
  return Object.entries(before[kind] ?? {}).flatMap(([name, schema]): Found[] => {
    const today = after[kind]?.[name];
    if (today === undefined) return [{ kind, name, definition: '', field: '', what: 'it is gone' }];
    const [old, present] = [
      { schema, definitions: before.definitions ?? {} },
      { schema: today, definitions: after.definitions ?? {} },
    ];
    return breakingChanges(old, present, kind).map((change) => ({ kind, name, ...change }));
  });
}

function brokenNames(before: Offers, after: Offers): Found[] {
  return Object.entries(before.known ?? {}).flatMap(([name, old]): Found[] => {
    const today = after.known?.[name];
    const found = { kind: 'known' as const, name, definition: '', field: '' };
    if (today === undefined) return [{ ...found, what: 'it is gone' }];
    if (typeof old === 'string') {
      return old === today ? [] : [{ ...found, what: `it was "${old}" and is now "${String(today)}"` }];
    }
    return old
      .filter((each) => !today.includes(each))
      .map((field) => ({ ...found, field, what: 'it is gone' }));
  });
}
