import { createInterface } from 'node:readline';
import type { StatementFormat, StatementPreview, StatementQuestion } from '../contracts/statements';
import { formatOfAnswers, mergeFormats, type Background } from '../files/statements/statement-answers';
import { previewStatement } from '../files/statements/statement-preview';
import type { FileBytes } from '../files/tables/table-rows';
import { printable } from './shared';
import { describePreview } from './statement-reading';

const MAX_REPLIES = 200;
const STOPPED = 'nothing was imported';
const SETTING = /^[\w.]+[^=]*=./;

type Ask = (prompt: string) => Promise<string>;

/** Standard output has only the result of the import. */
function say(line: string): void {
  console.error(printable(line));
}

/** Shows how a file is read, unless its layout is confirmed. If it can't be imported, the refusal says more. */
export async function showNewLayout(
  file: FileBytes,
  given: StatementFormat,
  background: Background,
): Promise<void> {
  const preview = await previewStatement(file, given, background);
  if (preview.isConfirmed || preview.questions.length + preview.mistakes.length > 0) return;
  const hint = 'This layout is new. To correct or confirm how it is read, import the file with --confirm.';
  for (const line of [...describePreview(preview, true), '', hint, '']) say(line);
}

/**
 * Asks the person at the terminal what a file doesn't say, and to confirm a new layout.
 * @returns all answers
 * @throws if the person stops, or the input ends
 */
export async function agreeOnReading(
  file: FileBytes,
  given: StatementFormat,
  background: Background,
): Promise<StatementFormat> {
  let answers = given;
  let preview = await previewStatement(file, answers, background);
  if (preview.isConfirmed && questionOf(preview) === undefined) return answers;
  // Changing the terminal's mode would suspend a process in the background, such as one under `timeout`.
  const terminal = createInterface({ input: process.stdin, output: process.stderr, terminal: false });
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
    for (let reply = 0; reply < MAX_REPLIES; reply += 1) {
      const question = questionOf(preview);
      const answer = await (question === undefined ? askToConfirm(preview, ask) : askQuestion(question, ask));
      if (answer === true) return answers;
      try {
        const next = mergeFormats(answers, formatOfAnswers([answer]));
        preview = await previewStatement(file, next, background);
        answers = next;
      } catch (error) {
        say(error instanceof Error ? error.message : String(error));
      }
    }
    throw new Error(STOPPED);
  } finally {
    terminal.close();
  }
}

function questionOf({ questions, warnings }: StatementPreview): StatementQuestion | undefined {
  return questions[0] ?? warnings[0];
}

/** A reply can also be another setting, because a question may show that something else is wrong. */
async function askQuestion({ setting, question, answers }: StatementQuestion, ask: Ask): Promise<string> {
  say(`\n${question}\n  e.g. ${answers.join(' | ')}`);
  const reply = await ask(`${setting}=`);
  return SETTING.test(reply) ? reply : `${setting}=${reply}`;
}

/** Returns true, or an answer that changes the reading. */
async function askToConfirm(preview: StatementPreview, ask: Ask): Promise<string | true> {
  for (const line of ['', ...describePreview(preview, true), ...preview.notes, '']) say(line);
  const hasMistakes = preview.mistakes.length > 0;
  const reply = await ask(
    hasMistakes
      ? 'It cannot be imported like this. Type an answer, or "no": '
      : 'Is this right? Type "yes", "no", or a change such as columns.fee=Commission+Tax: ',
  );
  if (/^no?$/i.test(reply)) throw new Error(STOPPED);
  return /^y(?:es)?$/i.test(reply) && !hasMistakes ? true : reply;
}
