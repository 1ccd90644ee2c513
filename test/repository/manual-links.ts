const REQUEST_TIMEOUT_MS = 60_000;
const MAX_FILES = 2_000;

interface Download {
  readonly isFound: boolean;
  /** Empty for other types of files. */
  readonly html: string;
  readonly targets: readonly string[];
}

/** Follows every link and picture of a running console's manual. Links that leave it are left alone. */
export async function followLinks(manual: string): Promise<{ files: number; broken: string[] }> {
  const links = new Set([manual, `${manual}search.json`]);
  const files = new Map<string, Download>();
  const broken: string[] = [];
  for (const link of links) {
    if (files.size > MAX_FILES) throw new Error(`the manual has more than ${MAX_FILES} files`);
    const [address = '', anchor] = link.split('#');
    const file = files.get(address) ?? (await download(address));
    files.set(address, file);
    for (const target of file.targets) if (target.startsWith(manual)) links.add(target);
    const works = anchor === undefined ? file.isFound : file.html.includes(` id="${anchor}"`);
    if (!works) broken.push(link);
  }
  return { files: files.size, broken };
}

async function download(address: string): Promise<Download> {
  const response = await fetch(address, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
  const text = await response.text();
  const html = response.ok && response.headers.get('content-type')?.includes('html') === true ? text : '';
  const targets = [...html.matchAll(/ (?:href|src)="([^"]*)"/g)].map(
    ([, to = '']) => new URL(to, response.url).href,
  );
  return { isFound: response.ok, html, targets };
}
