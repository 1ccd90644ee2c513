import { createReadStream, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { Command } from 'commander';
import { fieldFaults } from '../contracts/fields';
import { findMisspelt, isClient } from '../db/known-names';
import type { Once } from '../db/once';
import { formatOfAnswers } from '../files/statements/statement-answers';
import { describeQuestion } from '../files/statements/statement-file';
import { previewStatement } from '../files/statements/statement-preview';
import { describeUsage } from '../files/statements/statement-usage';
import { statementFormat, type StatementBody, type StatementFormat } from '../contracts/statements';
import { importStatementFile } from '../db/reconciliation/import-statement-file';
import { countOpenDifferences } from '../db/reconciliation/differences';
import { findSourceFormat, type SourceFormat } from '../db/reconciliation/statement-sources';
import { listStatements, withdrawStatement } from '../db/reconciliation/statements';
import {
  allPages,
  jsonOption,
  printList,
  printOne,
  tableOption,
  wantsTable,
  type OutputOptions,
  type ReadOptions,
} from './output';
import { keyed, keyOption } from './retries';
import {
  answerOption,
  databaseUrlOption,
  operatorOption,
  optionalReasonOption,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';
import { agreeOnReading, showNewLayout } from './statement-dialogue';
import { describePreview } from './statement-reading';
import type { Cells } from './table';

const PAGE_STATEMENTS = 200;
/** For each page of trades. */
const IMPORT_TIMEOUT_MS = 120_000;

interface FileOptions {
  readonly format?: string;
  readonly answer?: readonly string[];
}

interface ImportOptions extends FileOptions, ActionOptions {
  readonly source: string;
  readonly from?: string;
  readonly to?: string;
  readonly confirm?: true;
  readonly yes?: true;
}

interface PreviewOptions extends FileOptions, OutputOptions {
  readonly databaseUrl?: string;
  readonly source?: string;
}

/** `tekil reconcile preview|import` */
export function addStatementCommands(group: Command): void {
  const add = (name: string, description: string): Command =>
    group
      .command(name)
      .description(description)
      .argument('<file>', 'CSV, .xlsx, or one JSON object per line')
      .option('--format <file>', 'JSON file that names the columns and translates values')
      .addOption(answerOption());
  add(
    'preview',
    'show the first trades of a statement as Tekil reads them, and what is unclear; compares nothing',
  )
    .option('--source <source>', 'use what is known about the statements of this source')
    .addOption(databaseUrlOption().makeOptionMandatory(false))
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(previewFile);
  add(
    'import',
    'compare a statement with the fills (importing it again changes nothing); exits with 1 if there are open differences',
  )
    .requiredOption('--source <source>', 'the source of the executions that the statement is about')
    .option('--from <time>', 'the statement has all trades since then; default: the end of the previous one')
    .option('--to <time>', 'the end of the statement; default: its last trade')
    .option('--confirm', 'ask what the file does not say, and to confirm a new layout; reads standard input')
    .option('--yes', 'ask nothing and show no preview, even with --confirm')
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(keyed(importFile));
}

/** `tekil reconcile statements|withdraw` */
export function addStatementListCommands(group: Command): void {
  group
    .command('statements')
    .description('list the imported statements, newest first')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action((options: ReadOptions) =>
      withPool('reconcile', options.databaseUrl, (pool) => {
        const statements = allPages((last?: StatementBody) =>
          listStatements(pool, { beforeId: last?.id, limit: PAGE_STATEMENTS }),
        );
        return printList(options, statements, describeStatement, cellsOfStatement);
      }),
    );
  group
    .command('withdraw')
    .description('undo the import of a statement; its open breaks wait for a second operator')
    .argument('<id>', 'id from the list of statements')
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(
      keyed((id: string, { databaseUrl, json, reason, by }: ActionOptions, once: Once) =>
        withPool('reconcile', databaseUrl, async (pool) => {
          const statement = await once.run(pool, async (connection) => {
            const withdrawn = await withdrawStatement(connection, { id, reason, by });
            if (withdrawn === undefined) throw new Error(`there is no statement ${id}`);
            return withdrawn;
          });
          printNotes(statement.notes ?? []);
          printOne({ json }, statement, describeStatement);
        }),
      ),
    );
}

function describeStatement(statement: StatementBody): string {
  const { id, source, name, trades, positions, accounts, coversFrom, coversTo, withdrawal } = statement;
  const time = coversTo === null ? 'no time' : `${coversFrom} to ${coversTo}`;
  const state = withdrawal === null ? '' : `  [withdrawn by ${withdrawal.by}: ${withdrawal.reason}]`;
  return `${id}  ${source} ${name}  ${trades} trades, ${positions} positions, ${accounts?.join(' ') ?? 'all accounts'}, ${time}${state}`;
}

function cellsOfStatement(statement: StatementBody): Cells {
  const { id, source, name, trades, positions, accounts, coversFrom, coversTo, withdrawal } = statement;
  const withdrawn = withdrawal && `by ${withdrawal.by}: ${withdrawal.reason}`;
  return {
    id,
    source,
    name,
    trades,
    positions,
    accounts: accounts ?? 'all',
    from: coversFrom,
    to: coversTo,
    withdrawn,
  };
}

async function importFile(path: string, options: ImportOptions, once: Once): Promise<void> {
  const { databaseUrl, source, by, reason, from, to, answer = [] } = options;
  await withPool(
    'reconcile',
    databaseUrl,
    async (pool) => {
      const given = {
        file: () => createReadStream(path),
        format: readFormat(options.format),
        answers: formatOfAnswers(answer),
      };
      const background = {
        source: await findSourceFormat(pool, source),
        format: given.format,
        isClient: (id: string) => isClient(pool, id),
      };
      const agreed = await checkReading(options, given.file, given.answers, background);
      const { notes = [], ...imported } = await importStatementFile(
        pool,
        {
          ...{ source, from, to, name: basename(path), importedBy: by, reason },
          ...given,
          ...(agreed && { answers: agreed, confirm: true }),
        },
        once,
      );
      const open = await countOpenDifferences(pool, source);
      const similar = (await findMisspelt(pool, 'source', [source]))?.similar;
      printOne(options, { ...imported, notes, openDifferences: open }, ({ trades, positions, usage }) => [
        `${trades} trades and ${positions} positions compared, ${open} open differences`,
        ...(similar === undefined ? [] : [`No fill has the source ${source}. Do you mean ${similar}?`]),
        ...describeUsage(usage),
      ]);
      printNotes(notes);
      if (open > 0) process.exitCode = 1;
    },
    { statementTimeoutMs: IMPORT_TIMEOUT_MS },
  );
}

/** Returns the answers that a person has confirmed. */
async function checkReading(
  { yes, confirm, json }: ImportOptions,
  ...reading: Parameters<typeof agreeOnReading>
): Promise<StatementFormat | undefined> {
  if (yes === true) return undefined;
  if (confirm === true) return agreeOnReading(...reading);
  if (json !== true && process.stderr.isTTY) await showNewLayout(...reading);
  return undefined;
}

function readFormat(path: string | undefined): StatementFormat {
  if (path === undefined) return {};
  const parsed = statementFormat.safeParse(JSON.parse(new TextDecoder().decode(readFileSync(path))));
  if (parsed.success) return parsed.data;
  const faults = fieldFaults(parsed.error).map(({ field, message }) => `${field} ${message}`);
  throw new Error(`${path}: ${faults.join('; ')}`);
}

/** A file can be previewed while the database is down. */
async function mayBeClient(databaseUrl: string, accountId: string): Promise<boolean> {
  let isKnown = true;
  await withPool('reconcile', databaseUrl, async (pool) => {
    isKnown = await isClient(pool, accountId);
  }).catch(() => {
    printNotes([`the database does not answer, so it is unknown if ${accountId} is a client`]);
  });
  return isKnown;
}

async function previewFile(path: string, { databaseUrl, source, ...options }: PreviewOptions): Promise<void> {
  let known: SourceFormat = { answers: {}, learned: {} };
  if (source !== undefined) {
    if (databaseUrl === undefined) throw new Error('--source needs --database-url');
    await withPool('reconcile', databaseUrl, async (pool) => {
      known = await findSourceFormat(pool, source);
    });
  }
  const background = {
    source: known,
    format: readFormat(options.format),
    ...(databaseUrl !== undefined && { isClient: (id: string) => mayBeClient(databaseUrl, id) }),
  };
  const preview = await previewStatement(
    () => createReadStream(path),
    formatOfAnswers(options.answer ?? []),
    background,
  );
  printOne(options, preview, (read) => describePreview(read, wantsTable(options)));
  printNotes([...preview.warnings.map(describeQuestion), ...preview.notes]);
  if (preview.questions.length + preview.mistakes.length > 0) process.exitCode = 1;
}
