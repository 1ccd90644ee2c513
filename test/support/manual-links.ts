const REQUEST_TIMEOUT_MS = 60_000;
const MAX_FILES = 2_000;

/** Follows every link and picture of a running console's manual. Links to other servers are left alone. */
export async function followLinks(manual: string): Promise<{ files: number; broken: string[] }> {
  const links = new Set([manual, `${manual}search.json`]);
  const texts = new Map<string, string | undefined>();
  const broken: string[] = [];
  for (const link of links) {
    const [file = '', anchor] = link.split('#');
    if (!texts.has(file)) {
      if (texts.size === MAX_FILES) throw new Error(`the manual has more than ${MAX_FILES} files`);
      const response = await fetch(file, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
      const text = await response.text();
      texts.set(file, response.ok ? text : undefined);
      if (response.ok && response.headers.get('content-type')?.includes('html') === true)
        for (const target of targetsOf(text, response.url)) if (target.startsWith(manual)) links.add(target);
    }
    if (texts.get(file)?.includes(anchor === undefined ? '' : ` id="${anchor}"`) !== true) broken.push(link);
  }
  return { files: texts.size, broken };
}

function targetsOf(html: string, address: string): string[] {
  return [...html.matchAll(/ (?:href|src)="([^"]*)"/g)].map(([, to = '']) => new URL(to, address).href);
}
