import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { Document, isCollection, parse, visit } from 'yaml';
import { packageRoot } from '../../src/platform/package-root';
import type { Offers, Subject } from './offered';
import { offeredTypes, type OfferedTypes } from './offered-types';

/** What the latest release offers, as files that never change: `0.10.0/offered/api.yaml`. */

const LINE_CHARACTERS = 110;
const TYPES = 'types.json.gz';
const EXAMPLES = ['csv-decoder.cjs', 'json-fills.mjs', 'rest-adapter.mjs'];

const folderOf = (release: string): string => join(__dirname, release, 'offered');

/** Only this release has such a record. */
export const LATEST_RELEASE = readdirSync(__dirname).find((name) => existsSync(folderOf(name)))!;

/** The path of a file in the record, such as the example `rest-adapter.mjs`. */
export const offeredFile = (name: string): string => join(folderOf(LATEST_RELEASE), name);

export function readRecord(subject: Subject): Offers {
  return parse(readFileSync(offeredFile(`${subject}.yaml`), 'utf8')) as Offers;
}

export function readTypes(): OfferedTypes {
  return JSON.parse(gunzipSync(readFileSync(offeredFile(TYPES))).toString()) as OfferedTypes;
}

/**
 * Replaces the latest release's record with that of a new one.
 * @throws {Error} if the release has a record.
 */
export function writeRecord(release: string, offered: Readonly<Record<Subject, Offers>>): void {
  if (release === LATEST_RELEASE) throw new Error(`${release} is released, so its record can't change`);
  mkdirSync(folderOf(release), { recursive: true });
  for (const [subject, offers] of Object.entries(offered)) {
    writeFileSync(join(folderOf(release), `${subject}.yaml`), textOf(offers));
  }
  for (const example of EXAMPLES)
    copyFileSync(join(packageRoot(), 'docs', 'examples', example), join(folderOf(release), example));
  writeFileSync(join(folderOf(release), TYPES), gzipSync(JSON.stringify(offeredTypes())));
  rmSync(folderOf(LATEST_RELEASE), { recursive: true });
}

/** Puts each list and map that fits on a line there. */
function textOf(offers: Offers): string {
  const document = new Document(offers, { aliasDuplicateObjects: false });
  visit(document, (_, node) => {
    if (isCollection(node) && JSON.stringify(node).length < LINE_CHARACTERS) node.flow = true;
  });
  return document.toString({ lineWidth: LINE_CHARACTERS + 10 });
}
