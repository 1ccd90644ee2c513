import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zipSync } from 'fflate';
import { readRecordedQuotes } from '../../src/venues/simulated/recorded-quotes';

const ROWS = '100,1.38700,1.38790\r\n100,1.38695,1.38794\r\n2500,1.387,1.3879\r\n';

function aZip(rows: string, names = ['20260314_quote.csv']): Buffer {
  return Buffer.from(zipSync(Object.fromEntries(names.map((name) => [name, Buffer.from(rows)]))));
}

/** Changes a number in the file's entry of the directory. */
function withEntry(offset: number, value: number): Buffer {
  const zip = aZip(ROWS);
  zip.writeUInt32LE(value, zip.indexOf('PK\u0001\u0002') + offset);
  return zip;
}

describe('a recorded day', () => {
  let folder: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'recording-'));
  });
  afterAll(async () => {
    await rm(folder, { recursive: true });
  });
  const read = async (bytes: Buffer) => {
    const path = join(folder, 'day.zip');
    await writeFile(path, bytes);
    return readRecordedQuotes(path);
  };

  test('is read from a zip archive', async () => {
    await expect(read(aZip(ROWS))).resolves.toEqual([
      { atMs: 100, bid: 1.387, ask: 1.3879 },
      { atMs: 100, bid: 1.38695, ask: 1.38794 },
      { atMs: 2_500, bid: 1.387, ask: 1.3879 },
    ]);
  });

  test.each([
    ['not an archive', Buffer.from(ROWS), '.* not a zip file.*'],
    ['an empty file', Buffer.alloc(0), '.* not a zip file.*'],
    ['an archive with two files', aZip(ROWS, ['a', 'b']), 'it contains 2 files instead of one'],
    ['compressed differently', withEntry(10, 12), 'unsupported compression method: 12'],
    ['damaged', withEntry(16, 1), 'it is damaged'],
    ['too large', withEntry(24, 2 ** 30), 'its file has more than 256 MiB'],
    ['an archive without its beginning', aZip(ROWS).subarray(10), 'invalid central directory .*'],
    ['without rows', aZip(''), 'it has no rows'],
    ['a file with an invalid row', aZip(`${ROWS}3000,1.2\r\n`), 'row 4 is not "millisecond,bid,ask"'],
    ['not sorted', aZip(`${ROWS}99,1.2,1.3\r\n`), 'row 4 is older than the row before'],
  ])('that is %s is rejected with the reason', async (_, bytes, reason) => {
    await expect(read(bytes)).rejects.toMatchObject({
      name: 'RecordingError',
      message: expect.stringMatching(new RegExp(`day\\.zip cannot be replayed: ${reason}$`)) as string,
    });
  });

  test('that does not exist is rejected with its path', async () => {
    await expect(readRecordedQuotes(join(folder, 'none.zip'))).rejects.toThrow(
      /none\.zip cannot be replayed/,
    );
  });
});
