/** What makes two requests the same, although their texts differ. */

/** A string as in RFC 8941, which the IETF's draft prescribes for the header. */
const QUOTED = /^"((?:[^"\\]|\\["\\])*)"$/;
const QUOTED_LIST = /^"(?:[^"\\]|\\.)*"(?:\s*,\s*"(?:[^"\\]|\\.)*")+$/;
const QUOTED_ITEM = /"(?:[^"\\]|\\.)*"/g;

/** The different keys in the lines of an `Idempotency-Key` header. `k`, `"k"` and `k, k` all have the one key `k`. */
export function keysInHeader(lines: readonly string[]): string[] {
  return [...new Set(lines.flatMap(unfold).map(unquote))].filter((key) => key !== '');
}

/** A proxy may join the lines of a header with commas. A key may have commas, too. */
function unfold(line: string): string[] {
  if (QUOTED_LIST.test(line)) return line.match(QUOTED_ITEM) ?? [];
  const parts = line.split(',').map((part) => part.trim());
  for (let length = 1; length <= parts.length / 2; length += 1) {
    if (parts.length % length !== 0) continue;
    if (parts.every((part, index) => unquote(part) === unquote(parts[index % length] ?? '')))
      return [line.split(',', length).join(',').trim()];
  }
  return [line];
}

function unquote(text: string): string {
  return QUOTED.exec(text)?.[1]?.replaceAll(/\\(.)/g, '$1') ?? text;
}

/** Members that say the same with `false` as when they are left out. In others, such as `closeOut`, it turns something off. */
const FLAG = /^(allow[A-Z]\w*|confirm|exception|keepReducing|untilResumed)$/;

/** Leaves out the flags that aren't set. */
export function withoutUnsetFlags(members: unknown): unknown {
  if (typeof members !== 'object' || members === null) return members;
  return Object.fromEntries(
    Object.entries(members).filter(([name, value]) => value !== false || !FLAG.test(name)),
  );
}

/** Members of a change of a trading state that set nothing else. */
const OF_STATE = new Set(['accountId', 'symbol', 'state', 'expected', 'reason', 'note']);

/** True if a change can only restrict trading, so that its repeat undoes nobody's halt. */
export async function onlyRestricts(
  change: { readonly state?: string | null | undefined },
  findState: () => Promise<string | undefined>,
): Promise<boolean> {
  if (change.state !== 'REDUCE_ONLY') return change.state === 'HALTED';
  const names = Object.keys(withoutUnsetFlags(change) as object);
  return names.every((name) => OF_STATE.has(name)) && (await findState()) !== 'HALTED';
}
