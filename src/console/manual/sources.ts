import { readdirSync, readFileSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';
import { parse } from 'yaml';
import { SETTINGS } from './contents';

const RULE_FILES = ['alerts.yml', 'causes.yml', 'watchdog.yml'];
/** Longer than any fence inside a file. */
const FENCE = '`'.repeat(8);

export interface Alert {
  readonly name: string;
  /** For example `docs/backup.md#restore`. */
  readonly runbook: string;
}

interface RuleFile {
  readonly groups: { rules: { alert?: string; annotations?: { runbook?: string } }[] }[];
}

export function readAlerts(root: string): Alert[] {
  return RULE_FILES.map((file) => readFileSync(join(root, 'deploy', 'prometheus', file), 'utf8'))
    .flatMap((text) => (parse(text) as RuleFile).groups.flatMap(({ rules }) => rules))
    .flatMap(({ alert: name, annotations: { runbook = '' } = {} }) =>
      name !== undefined && runbook.startsWith('docs/') ? [{ name, runbook }] : [],
    );
}

/** The manual needs no login, and a firm may have put its keys into any other file, such as those in deploy/. */
export function isShown(file: string): boolean {
  return file.startsWith('docs/') || file.endsWith('.md') || file === SETTINGS || file === 'LICENSE';
}

/** Returns a page, or any other file or folder that a page links to, as Markdown. */
export function readAsMarkdown(root: string, file: string): string {
  if (!isShown(file)) return pointerPage(file);
  const path = join(root, file);
  if (statSync(path).isDirectory()) return folderPage(file, readdirSync(path));
  const text = readFileSync(path, 'utf8');
  if (file.endsWith('.md')) return text;
  if (file === SETTINGS) return settingsPage(text);
  return `# ${file}\n\n${FENCE}${extname(file).slice(1) || file}\n${text.trimEnd()}\n${FENCE}\n`;
}

function pointerPage(file: string): string {
  const places = file.startsWith('deploy/')
    ? 'your clone of Tekil, or in `node_modules/tekil`'
    : 'a clone of Tekil';
  return `# ${file}\n\nOpen \`${file}\` in ${places}. It is not shown here, because your version may contain passwords.\n`;
}

function folderPage(folder: string, names: readonly string[]): string {
  const list = names.map((name) => `- \`${name}\``).join('\n');
  return `# ${folder}\n\nThis folder is in your clone of Tekil, or in \`node_modules/tekil\`. It has:\n\n${list}\n`;
}

/** Gives each group and each setting of .env.example a heading. A value that isn't commented out may be a firm's own, and is left out. */
function settingsPage(text: string): string {
  const blocks = [
    '# Settings',
    'Tekil reads these environment variables, which `.env.example` also lists. The names of durations and sizes end with their unit.',
  ];
  let comment = '';
  for (const line of text.split(/\r?\n/)) {
    const [, group] = /^# --- (.+) ---$/.exec(line) ?? [];
    const [, commented, name, value] = /^(# )?([A-Z][A-Z\d_]+)(?:=(.*))?$/.exec(line) ?? [];
    if (group !== undefined) blocks.push(`## ${group}`);
    if (name !== undefined)
      blocks.push(`### ${name}`, withLinks(comment), commented && value ? `Default: \`${value}\`` : '');
    comment = (group ?? name) === undefined ? `${comment} ${line.slice(2)}`.trim() : '';
  }
  return blocks.join('\n\n');
}

function withLinks(comment: string): string {
  return comment.replaceAll(/(?<= )docs\/[\w-]+\.md(#[\w-]+)?/g, '[$&]($&)');
}
