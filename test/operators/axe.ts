import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';

const AXE = readFileSync(createRequire(__filename).resolve('axe-core/axe.min.js'), 'utf8');

interface AxeResult {
  readonly violations: readonly { readonly id: string; readonly nodes: readonly { html: string }[] }[];
}

/** Returns the rules of accessibility that a part of the page breaks. `part` is an expression for the browser. */
export async function findViolations(page: Page, part: string): Promise<string[]> {
  if (await page.evaluate('window.axe === undefined')) await page.evaluate(`${AXE};0`);
  const { violations } = await page.evaluate<AxeResult>(`axe.run(${part}, { resultTypes: ['violations'] })`);
  return violations.map(({ id, nodes }) => `${id} ${nodes[0]!.html}`);
}
