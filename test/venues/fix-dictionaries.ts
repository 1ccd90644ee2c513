import type { FixMessage } from '../../src/fix/fix-message';

/** The tags of each message type that a vendor documents. */
export type Dictionary = Readonly<Record<string, readonly [required: number[], optional: number[]]>>;

/** According to FIX44-CSERVER.xml in github.com/spotware/quickfixnsamples.net. */
// prettier-ignore
export const CTRADER_TAGS: Dictionary = {
  A: [[], [95, 96, 141, 383, 464, 553, 554, 789]],
  D: [[11, 38, 40, 54, 55, 60], [44, 59, 99, 126, 494, 721]],
  F: [[11, 41], [37]],
  G: [[11, 38, 41], [37, 44, 99, 126]],
  H: [[11], [54]],
  V: [[55, 146, 262, 263, 264, 267, 269], [265]],
};

/** According to a user's copy of LMAX's QuickFIX dictionaries, in github.com/mo2menelzeiny/arbito. */
// prettier-ignore
export const LMAX_TAGS: Dictionary = {
  A: [[], [141, 383, 553, 554]],
  D: [[11, 22, 38, 40, 48, 54, 60], [1, 18, 44, 59, 99, 100]],
  F: [[11, 22, 38, 41, 48, 54, 60], [1]],
  G: [[11, 22, 38, 40, 41, 44, 48, 54, 60], [1, 18, 59]],
  H: [[11, 22, 48, 54], [1, 790]],
  V: [[22, 48, 146, 262, 263, 264, 267, 269], [265]],
};

/** The standard, with only those optional tags that Tekil has values for. HandlInst (21) is required up to FIX 4.3. */
export function standardTags(version: string): Dictionary {
  const handling = version === 'FIX.4.4' ? [] : [21];
  // prettier-ignore
  return {
    A: [[], [553, 554]],
    D: [[11, 38, 40, 54, 55, 60, ...handling], [44, 59, 99, 126]],
    F: [[11, 38, 41, 54, 55, 60], [37]],
    G: [[11, 38, 40, 41, 54, 55, 60, ...handling], [37, 44, 59, 99, 126]],
    H: [[11, 54, 55], [37]],
    V: [[55, 146, 262, 263, 264, 267, 269], [265]],
  };
}

const ENVELOPE = [8, 9, 10, 34, 35, 49, 50, 52, 56, 57];

/** Names the tags that a message lacks or must not have. */
export function violationsOf(message: FixMessage, dictionary: Dictionary): string[] {
  const type = message.get(35) ?? '';
  const [required = [], optional = []] = dictionary[type] ?? [];
  const tags = [...message.readable.matchAll(/(?:^|\|)(\d+)/g)].map(([, tag]) => Number(tag));
  const allowed = new Set([...ENVELOPE, ...required, ...optional]);
  return [
    ...required.filter((tag) => !tags.includes(tag)).map((tag) => `${type} lacks ${tag}`),
    ...tags.filter((tag) => !allowed.has(tag)).map((tag) => `${type} has ${tag}`),
  ];
}
