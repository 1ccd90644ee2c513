import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ERROR_CODES, errorDocumentation, type ErrorCode } from '../../src/contracts/error-codes';
import { ERROR_PAGE_PATH, readErrorPage } from '../../src/platform/error-page';
import { packageRoot } from '../../src/platform/package-root';

const document = readFileSync(join(packageRoot(), 'docs', 'errors.md'), 'utf8');

/** The text below each third-level heading. */
const sections = new Map(
  document
    .split(/^### /m)
    .slice(1)
    .map((section) => {
      const [heading = '', ...rest] = section.split('\n');
      return [heading, rest.join('\n')] as const;
    }),
);

describe('docs/errors.md', () => {
  test('has one section for each error code', () => {
    expect(document.match(/^### /gm)).toHaveLength(sections.size);
    expect([...sections.keys()].toSorted()).toEqual(Object.keys(ERROR_CODES).toSorted());
  });

  test.each(Object.entries(ERROR_CODES))(
    'gives the status, the title and what to do for %s',
    (code, { status, title, retry }) => {
      const section = sections.get(code) ?? '';
      expect(section).toContain(`\n**${status}** · ${title} · retry: ${retry}\n`);
      expect(section).toMatch(/\nWhat to do: \S/);
    },
  );

  test('is served as the page to which the type of each error links', () => {
    const html = readErrorPage();
    for (const code of Object.keys(ERROR_CODES) as ErrorCode[]) {
      const [page, anchor] = errorDocumentation(code).split('#');
      expect(page).toBe(ERROR_PAGE_PATH);
      expect(html).toContain(
        `<h3 id="${anchor}">${code}</h3>\n<p><strong>${ERROR_CODES[code].status}</strong>`,
      );
    }
    expect(html).not.toMatch(/```|\]\(/);
    expect(html).toContain('<table>');
    expect(html).not.toMatch(/href="(?!#|https:)/);
  });
});
