import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { filesOf } from '../../src/dev/data-directory';
import { readRunningSystem } from '../../src/dev/running-system';
import { createEmptyDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { testWith } from '../support/outside';
import { tradeFileOf } from './executor-file';
import { withLocalSystem } from './local-system';

const run = promisify(execFile);

testWith('curl')('npm start -- --venue fix: an order by curl is filled over FIX', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-fix-'));
  const database = await createEmptyDatabase();
  const name = `fix-${randomUUID().slice(0, 8)}`;
  const env = {
    ...process.env,
    DATABASE_URL: database.url,
    KAFKA_TOPIC_PREFIX: `${name}.`,
    TEMPORAL_TASK_QUEUE: name,
    TEMPORAL_SCHEDULE_PREFIX: name,
    TEKIL_DATA: join(folder, 'data'),
  };
  try {
    await withLocalSystem('fix', env, async (output, tekil) => {
      expect(output).toContain('from a venue that speaks FIX');
      const [submit = '', positions = ''] = output.match(/^curl (.*\\\n)*.*$/gm) ?? [];
      expect((await run('bash', ['--norc', '-c', submit])).stdout).toMatch(/^HTTP\/1\.1 201 /);
      await waitFor('the position', async () =>
        (await run('bash', ['--norc', '-c', positions])).stdout.includes('"averagePrice":"1.0845"'),
      );
      // The command reads sampled metrics, and fails until they show the logon.
      expect(await waitFor('the state of the line', () => tekil('fix', 'status'))).toMatch(/^line +up$/m);
      const { apiUrl, operatorKeyFile } = readRunningSystem(`${env.TEKIL_DATA}-fix`)!;
      const headers = { authorization: `Bearer ${readFileSync(operatorKeyFile, 'utf8').trim()}` };
      const sessions = await fetch(`${apiUrl}/v1/operator/fix-sessions`, { headers });
      expect(await sessions.json()).toMatchObject({ sessions: [{ state: 'up', source: 'FIX' }] });
      const [, clientOrderId = ''] = /"clientOrderId":"(\S+?)"/.exec(submit) ?? [];
      expect(await tekil('order', 'show', clientOrderId)).toMatch(
        / FROM THE VENUE {2}8=FIX\.4\.4\|.*\|32=10\|/,
      );

      const file = join(folder, 'trades.csv');
      const trades = tradeFileOf(filesOf(`${env.TEKIL_DATA}-fix`, 'fix-venue').log);
      writeFileSync(file, `${trades}\nAccount,Symbol,Position\nFIRM1,EURUSD,10\n`);
      expect(
        await tekil('reconcile', 'import', file, '--source', 'FIX', '--answer', 'omnibus=FIRM1'),
      ).toContain('1 trades and 1 positions compared, 0 open differences');
    });
  } finally {
    await database.drop();
    rmSync(folder, { recursive: true });
  }
});
