import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { PROMETHEUS_FOLDER } from '../../repository/deployed-rules';
import { freeTestPort } from '../../support/ports';
import { waitFor } from '../../support/wait-for';
import { startProgram } from '../../torture/program';

const TIMEOUT_MS = 20_000;

export interface Target {
  readonly job: string;
  readonly port: number;
}

/** Starts Prometheus with the shipped rules. */
export async function startAlerts(folder: string, targets: readonly Target[]) {
  const address = `127.0.0.1:${await freeTestPort()}`;
  const file = join(folder, 'prometheus.yml');
  const static_configs = targets.map(({ job, port }) => ({
    targets: [`127.0.0.1:${port}`],
    labels: { job },
  }));
  const config = {
    global: { scrape_interval: '5s', evaluation_interval: '5s' },
    rule_files: ['alerts.yml', 'causes.yml', 'recordings.yml'].map((name) => join(PROMETHEUS_FOLDER, name)),
    scrape_configs: [{ job_name: 'all', static_configs }],
  };
  writeFileSync(file, stringify(config));
  const ask = async (expr: string): Promise<Record<string, string>[]> => {
    const url = `http://${address}/api/v1/query?query=${encodeURIComponent(expr)}`;
    const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
    return data.result.map(({ metric }) => metric);
  };
  const { stop } = await startProgram({
    command: 'prometheus',
    args: [`--config.file=${file}`, `--web.listen-address=${address}`, `--storage.tsdb.path=${folder}/data`],
    isReady: async () => (await ask(`count(up == 1) == ${targets.length}`)).length > 0,
  });
  return {
    ask,
    /** Fails if an alert has ever fired, or the condition of one keeps holding, so that it would fire on a longer weekend. */
    expectQuiet: async (): Promise<void> => {
      await waitFor('no alert to be pending', async () => {
        expect(await ask('ALERTS')).toEqual([]);
        return true;
      });
      expect(await ask('max_over_time(ALERTS{alertstate="firing"}[1h])')).toEqual([]);
      expect(await ask('max_over_time(tekil_attention_orders[1h]) > 0')).toEqual([]);
    },
    stop,
  };
}
