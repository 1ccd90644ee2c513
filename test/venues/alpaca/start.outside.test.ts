import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { readPaperAccount } from '../../../src/dev/alpaca';
import { testWith } from '../../support/outside';
import { createEmptyDatabase } from '../../support/test-database';
import { waitFor } from '../../support/wait-for';
import { withLocalSystem } from '../local-system';
import { Front, SECRET } from './front';
import { OwnLedger } from './ledger';
import { tekil } from './stage';

const shell = async (command: string) =>
  (await promisify(execFile)('bash', ['--norc', '-c', command])).stdout;

testWith('curl')(
  'npm start -- --venue alpaca: the printed order is filled, and a mistake gets one sentence',
  async () => {
    const ledger = new OwnLedger();
    const [front, database] = await Promise.all([new Front(ledger).listen(), createEmptyDatabase()]);
    const folder = mkdtempSync(join(tmpdir(), 'tekil-alpaca-'));
    const dataDir = join(folder, 'data-alpaca');
    const name = `alpaca-${randomUUID().slice(0, 8)}`;
    const env = {
      ...process.env,
      ...front.env,
      DATABASE_URL: database.url,
      KAFKA_TOPIC_PREFIX: `${name}.`,
      TEMPORAL_TASK_QUEUE: name,
      TEMPORAL_SCHEDULE_PREFIX: name,
      TEKIL_DATA: join(folder, 'data'),
    };
    try {
      const refused = await tekil(front, 'start --venue alpaca', {
        ...env,
        ALPACA_SECRET_KEY: 'another-secret',
      });
      expect(refused.err).toMatch(/^tekil: could not start: Alpaca does not accept the keys.*\n$/);
      expect(refused.code).toBe(1);

      await ledger.setPrice('BTC/USD', '500.25');
      await withLocalSystem('alpaca', env, async (output, run) => {
        expect(output).toMatch(
          /only on a paper account.*never against Alpaca itself.*alpaca-check.*60 s.*3 s/s,
        );
        const [submit = '', positions = ''] = output.match(/^curl (.*\\\n)*.*$/gm) ?? [];
        expect(await shell(submit)).toMatch(/^HTTP\/1\.1 201 /);
        await waitFor('the position', async () => (await shell(positions)).includes('"quantity":"0.04"'));
        expect(await shell(positions.replace('positions', 'balances'))).toContain('"balance":"999979.99"');
        expect(await run('instruments', 'list')).toMatch(/^SPY.*Mon 09:30-16:00.*America\/New_York/m);
      });
      for (const log of readdirSync(join(dataDir, 'logs')))
        expect(readFileSync(join(dataDir, 'logs', log), 'utf8')).not.toContain(SECRET);

      await expect(readPaperAccount({ ...env, ALPACA_SYMBOLS: 'NONE' }, dataDir)).rejects.toThrow(
        'Alpaca does not trade NONE',
      );
      ledger.accountId = randomUUID();
      await expect(readPaperAccount(env, dataDir)).rejects.toThrow(`after a reset remove ${dataDir}`);
      expect(front.faults).toEqual([]);
    } finally {
      front.close();
      await database.drop();
      rmSync(folder, { recursive: true });
    }
  },
);
