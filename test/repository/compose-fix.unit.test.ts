import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { CONFIG_VARIABLES } from '../../src/config/config';
import { packageRoot } from '../../src/platform/package-root';

interface Service {
  readonly extends?: { readonly service: string };
  readonly build?: { readonly dockerfile: string; readonly additional_contexts: Record<string, string> };
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly configs?: readonly { readonly source: string; readonly target: string }[];
}

interface ComposeFile {
  readonly name: string;
  readonly services: Readonly<Record<string, Service>>;
  readonly configs: Readonly<Record<string, { readonly content: string }>>;
}

const read = (file: string): string => readFileSync(join(packageRoot(), file), 'utf8');
const plain = parse(read('docker-compose.yml'), { merge: true }) as ComposeFile;
const fix = parse(read('docker-compose.fix.yml'), { merge: true }) as ComposeFile;
const adapter = fix.services['fix-adapter']!;

describe('docker-compose.fix.yml', () => {
  test('has data of its own, and no default for the quotes', () => {
    expect(fix.services['quote-health']!.environment!['QUOTE_SOURCE']).toMatch(/^\$\{QUOTE_SOURCE:\?/);
    expect(fix.name).not.toBe(plain.name);
  });

  test.each(Object.entries(fix.services))(
    'bases %s on an existing service and variables',
    (name, service) => {
      expect(Object.keys(plain.services)).toContain(service.extends?.service ?? name);
      expect(CONFIG_VARIABLES).toEqual(expect.arrayContaining(Object.keys(service.environment ?? {})));
    },
  );

  test('adds the engine to the image of this checkout, not to that of some release', () => {
    const { dockerfile, additional_contexts: contexts } = adapter.build!;
    const image = /^ARG TEKIL_IMAGE=(.+)$/m.exec(read(dockerfile))![1]!;
    expect(contexts).toEqual({ [image]: 'service:bootstrap' });
    expect(read(dockerfile)).not.toMatch(/tekil[\w-]*:\d/);
  });

  test('keeps the default rate of checks, unless the operator sets one', () => {
    const checksIn = ({ services }: ComposeFile) => services['order-worker']?.environment?.['VENUE_CHECKS'];
    expect([checksIn(plain), checksIn(fix)]).toEqual([undefined, null]);
  });

  test('tells Prometheus about the adapter', () => {
    const { source, target } = fix.services['prometheus']!.configs![0]!;
    const port = plain.services[adapter.extends!.service]!.environment!['ADMIN_PORT']!;
    expect(parse(fix.configs[source]!.content)).toEqual([{ targets: [`fix-adapter:${port}`] }]);
    expect(read('deploy/prometheus/prometheus.yml')).toContain(`files: [${target}]`);
  });
});
