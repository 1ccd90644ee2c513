import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const VERSION = /^\d+\.\d+\.\d+$/;

/** Where the name of the image stands. */
const IMAGES = {
  'docker-compose.yml': 'image: tekil:',
  'deploy/kubernetes/kustomization.yaml': 'newTag: ',
};

/**
 * Writes the version of a new release into the files of a checkout, and gives it a section in the changelog.
 * @param {string} root
 * @param {string | undefined} version
 * @param {string} day such as 2026-03-14
 * @throws {Error} if there is nothing to release under this version; then no file is changed
 */
export function nameRelease(root, version, day) {
  const read = (file) => readFileSync(join(root, file), 'utf8');
  const current = JSON.parse(read('package.json')).version;
  if (version === undefined || !VERSION.test(version) || compare(version, current) <= 0) {
    throw new Error(`name a version above ${current}, e.g. npm run release 1.2.3`);
  }
  const changelog = read('CHANGELOG.md');
  const [, news = ''] = /^## \[Unreleased\]\n(.*?)^## \[/ms.exec(changelog) ?? [];
  if (news.trim() === '') throw new Error('CHANGELOG.md has nothing under [Unreleased]');
  const files = {
    'CHANGELOG.md': changelog.replace('[Unreleased]\n', `[Unreleased]\n\n## [${version}] - ${day}\n`),
  };
  for (const [file, before] of Object.entries(IMAGES)) {
    const text = read(file);
    if (!text.includes(before + current)) throw new Error(`${file} doesn't contain "${before}${current}"`);
    files[file] = text.replaceAll(before + current, before + version);
  }
  execFileSync('npm', ['version', version, '--no-git-tag-version', '--ignore-scripts'], {
    cwd: root,
    stdio: 'pipe',
  });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(root, file), text);
}

function compare(a, b) {
  return a.localeCompare(b, 'en', { numeric: true });
}
