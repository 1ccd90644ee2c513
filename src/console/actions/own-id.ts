import { useRef } from 'react';
import type { Answer } from '../api/api';

/** These refusals say nothing about an earlier attempt, and don't use up the id. */
const NOT_EXAMINED = [400, 401, 403, 429, 503];

/** Crockford's base 32, whose characters can't be mistaken for each other. */
const CHARACTERS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

function randomText(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(4));
  return Array.from(bytes, (byte) => CHARACTERS.charAt(byte % CHARACTERS.length)).join('');
}

/** Returns a function that gives `send` a new id, and the same one again until there is an answer. A repeat does nothing twice. */
export function useOwnId(): <T>(send: (id: string) => Promise<Answer<T>>) => Promise<Answer<T>> {
  const id = useRef('');
  return async (send) => {
    if (id.current === '') id.current = `desk-${randomText()}-${randomText()}`;
    const answer = await send(id.current);
    if (!NOT_EXAMINED.includes(answer.refusal?.status ?? 0)) id.current = '';
    return answer;
  };
}
