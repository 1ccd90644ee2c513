import { join } from 'node:path';
import { RECORDINGS, testWith } from './outside';

export const testWithRecordings = testWith('recordings');

export function recordingPath(file: string): string {
  return join(RECORDINGS, file);
}
