import { createInterface } from 'node:readline';
import type { StatementFormat, StatementPreview, StatementQuestion } from '../contracts/statements';
import { formatOfAnswers, mergeFormats, type Background } from '../files/statements/statement-answers';
import { previewStatement } from '../files/statements/statement-preview';
import type { FileBytes } from '../files/tables/table-rows';
import { settleWithin } from '../platform/deadline';
import { printProgress } from './output';
import { printable } from './shared';
import { describePreview } from './statement-reading';

const MAX_REPLIES = 200;
/** A script can have a terminal, too, as under `ssh -t`. Only a reply shows that a person is there. */
const FIRST_REPLY_SECONDS = 10;
const STOPPED = 'nothing was imported';
const SETTING = /^[\w.]+[^=]*=./;

type Ask = (prompt: string) => Promise<string>;

/**
 * Asks the person at the terminal what a file doesn't say, and to confirm a new layout.
 * @returns all answers; undefined if nobody is there
 * @throws if the person stops
 */
export async function agreeOnReading(
  file: FileBytes,
  given: StatementFormat,
  background: Background,
): Promise<StatementFormat | undefined> {
  let answers = given;
  let preview = await previewStatement(file, answers, background);
  if (preview.isConfirmed && questionOf(preview) === undefined) return answers;
  // Changing the terminal's mode would suspend a process in the background, such as one under `timeout`.
  const terminal = createInterface({ input: process.stdin, output: process.stdout, terminal: false });
  const lines = terminal[Symbol.asyncIterator]();
  let isOpen = true;
  terminal.once('close', () => {
    isOpen = false;
  });
  const ask: Ask = async (prompt) => {
    terminal.setPrompt(printable(prompt));
    if (isOpen) terminal.prompt();
    const line = await lines.next();
    if (line.done === true) throw new Error(STOPPED);
    return line.value.trim();
  };
  try {
    if (!(await isSomebodyThere(ask))) return undefined;
    for (let reply = 0; reply < MAX_REPLIES; reply += 1) {
      const question = questionOf(preview);
      const answer = await (question === undefined ? askToConfirm(preview, ask) : askQuestion(question, ask));
      if (answer === true) return answers;
      try {
        const next = mergeFormats(answers, formatOfAnswers([answer]));
        preview = await previewStatement(file, next, background);
        answers = next;
      } catch (error) {
        printProgress({}, error instanceof Error ? error.message : String(error));
      }
    }
    throw new Error(STOPPED);
  } finally {
    terminal.close();
  }
}

async function isSomebodyThere(ask: Ask): Promise<boolean> {
  const prompt = `Press Enter within ${FIRST_REPLY_SECONDS} s to check how this file is read. Otherwise the import goes on, as with --yes. `;
  const reply = ask(prompt).catch(() => undefined);
  if ((await settleWithin(reply, FIRST_REPLY_SECONDS * 1_000, () => undefined)) !== undefined) return true;
  printProgress({}, '');
  return false;
}

function questionOf({ questions, warnings }: StatementPreview): StatementQuestion | undefined {
  return questions[0] ?? warnings[0];
}

/** A reply can also be another setting, because a question may show that something else is wrong. */
async function askQuestion({ setting, question, answers }: StatementQuestion, ask: Ask): Promise<string> {
  printProgress({}, `\n${question}\n  e.g. ${answers.join(' | ')}`);
  const reply = await ask(`${setting}=`);
  return SETTING.test(reply) ? reply : `${setting}=${reply}`;
}

/** Returns true, or an answer that changes the reading. */
async function askToConfirm(preview: StatementPreview, ask: Ask): Promise<string | true> {
  for (const line of ['', ...describePreview(preview, true), '']) printProgress({}, line);
  const hasMistakes = preview.mistakes.length > 0;
  const reply = await ask(
    hasMistakes
      ? 'It cannot be imported like this. Type an answer, or "no": '
      : 'Is this right? Type "yes", "no", or a change such as columns.fee=Commission+Tax: ',
  );
  if (/^no?$/i.test(reply)) throw new Error(STOPPED);
  return /^y(?:es)?$/i.test(reply) && !hasMistakes ? true : reply;
}
