import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { pythonPackage } from './python-package';

/** The PYTHONPATH for Confluent's client, which is built on librdkafka. */
export const confluentKafka = pythonPackage("Confluent's Kafka client", 'confluent-kafka', '2.16.2');

/** Reads a whole topic with kcat. Each message is a line `PARTITION OFFSET KEY`. */
export async function readWithKcat(brokers: readonly string[], topic: string, isolation = 'read_committed') {
  const settings = ['-X', `isolation.level=${isolation}`, '-X', 'fetch.wait.max.ms=20'];
  const args = ['-C', '-b', brokers.join(), '-t', topic, '-e', '-q', '-f', '%p %o %k\n', ...settings];
  const { stdout } = await promisify(execFile)('kcat', args, { timeout: 120_000, maxBuffer: 2 ** 26 });
  return stdout.split('\n').filter((line) => line !== '');
}
