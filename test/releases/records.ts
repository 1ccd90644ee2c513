import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { Document, isCollection, parse, visit } from 'yaml';
import { packageRoot } from '../../src/platform/package-root';
import type { Offers, Subject } from './offered';
import { offeredTypes, type OfferedTypes } from './offered-types';

/** What each release offers, as files that never change: `0.1.0/offered/api.yaml`. */

const LINE_CHARACTERS = 110;

const folderOf = (release: string): string => join(__dirname, release, 'offered');

/** The releases before the public workflows. */
export const WITHOUT_WORKFLOWS = ['0.1.0', '0.2.0', '0.3.0', '0.4.0'];

/** The releases with a record. */
export const RELEASES: readonly string[] = readdirSync(__dirname).filter((name) =>
  existsSync(folderOf(name)),
);

export function readRecord(release: string, subject: Subject): Offers {
  if (subject === 'workflows' && WITHOUT_WORKFLOWS.includes(release)) return {};
  return parse(readFileSync(join(folderOf(release), `${subject}.yaml`), 'utf8')) as Offers;
}

const typesFileOf = (release: string): string => join(folderOf(release), 'types.json.gz');

export const RELEASES_WITH_TYPES = RELEASES.filter((release) => existsSync(typesFileOf(release)));

export function readTypes(release: string): OfferedTypes {
  return JSON.parse(gunzipSync(readFileSync(typesFileOf(release))).toString()) as OfferedTypes;
}

/** The path of a decoder for quotes that was written for the release. */
export function decoderOf(release: string): string {
  return join(folderOf(release), 'csv-decoder.cjs');
}

/** The path of a decoder for fills that was written for the release. */
export function fillDecoderOf(release: string): string {
  return join(folderOf(release), 'json-fills.mjs');
}

/** @throws {Error} if the release has a record. */
export function writeRecord(release: string, offered: Readonly<Record<Subject, Offers>>): void {
  if (RELEASES.includes(release)) throw new Error(`${release} is released, so its record can't change`);
  mkdirSync(folderOf(release), { recursive: true });
  for (const [subject, offers] of Object.entries(offered)) {
    writeFileSync(join(folderOf(release), `${subject}.yaml`), textOf(offers));
  }
  copyFileSync(join(packageRoot(), 'docs', 'examples', 'csv-decoder.cjs'), decoderOf(release));
  copyFileSync(join(packageRoot(), 'docs', 'examples', 'json-fills.mjs'), fillDecoderOf(release));
  writeFileSync(typesFileOf(release), gzipSync(JSON.stringify(offeredTypes())));
  copyFileSync(
    join(packageRoot(), 'docs', 'examples', 'rest-adapter.mjs'),
    join(folderOf(release), 'rest-adapter.mjs'),
  );
}

/** Puts each list and map that fits on a line there. */
function textOf(offers: Offers): string {
  const document = new Document(offers, { aliasDuplicateObjects: false });
  visit(document, (_, node) => {
    if (isCollection(node) && JSON.stringify(node).length < LINE_CHARACTERS) node.flow = true;
  });
  return document.toString({ lineWidth: LINE_CHARACTERS + 10 });
}
