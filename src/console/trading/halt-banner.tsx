import type { ReactElement } from 'react';
import { usePeople, useStates } from '../api/books';
import { CancelAll } from './cancel-all';
import { ruleOf } from './halt';
import { Age, Clock } from '../frame/parts';
import { isExempt, scopeName } from './rules';
import { namesText } from '../format/words';

/** Says on every page that all trading is halted or may only reduce: who has decided it, when and why. */
export function HaltBanner(): ReactElement | null {
  const { rules = [], restricted } = useStates().data ?? {};
  const nameOf = usePeople();
  const general = ruleOf(rules, {});
  if (general === undefined || general.state === 'ACTIVE') return null;
  const isHalted = general.state === 'HALTED';
  const exempt = rules.filter((rule) => rule !== general && isExempt(rule)).map(scopeName);
  return (
    <div className={isHalted ? 'banner acting halt' : 'banner acting'}>
      <p role="alert">
        {isHalted ? 'All trading is halted' : 'Only reducing orders are accepted'}
        {exempt.length === 0 ? '' : `, except for ${namesText(exempt)}`}: “
        {general.stateReason ?? general.reason}”
        {restricted === undefined ? null : (
          <span>
            {' '}
            by {nameOf(restricted.by)} at <Clock at={restricted.at} /> UTC, <Age at={restricted.at} /> ago
          </span>
        )}
      </p>
      <CancelAll />
    </div>
  );
}
