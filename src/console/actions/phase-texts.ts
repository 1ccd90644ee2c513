import { capitalised } from '../format/words';
import type { Fate, State } from './life-cycle';

/** What the operator reads in each phase of an action. */

const sentence = (text: string): string => capitalised(text).replace(/[.]?$/, '.');

export function sendingText({ text, sent }: State): string {
  return text === '' ? 'Sending …' : `Trying again, attempt ${sent?.attempt ?? 2}. ${sentence(text)}`;
}

export function unknownText({ text, isChanged }: State): string {
  const advice = isChanged ? 'The changed form is a new request.' : 'Sending it again does nothing twice.';
  return `Outcome unknown. ${sentence(text)} It may be done all the same. ${advice}`;
}

const FATES: Readonly<Record<Fate, string>> = {
  awaited: 'Nothing more is sent, but it is on its way, and may still be done.',
  done: 'It had arrived, and is done.',
  failed: 'It was not completed.',
  unknown: 'Nothing more is sent, but it may be done, so look before you repeat it.',
};

/** The note about a request whose dialog no longer waits for it. */
export function noteText(subject: string, fate: Fate, detail: string): string {
  return [sentence(subject), FATES[fate], detail === '' ? '' : sentence(detail)].join(' ').trim();
}
