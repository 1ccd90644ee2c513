import { useRef, useState, type ReactElement, type SubmitEvent } from 'react';
import { textIn } from '../actions/action';
import { PhaseText } from '../actions/phase';
import { Sender } from '../actions/sender';
import { SINGLE_PRESSES, useLifeCycle } from '../actions/use-life-cycle';
import { api, CONNECTION, dataOf, messageOf } from '../api/api';
import { useSources } from '../api/books';
import { sourceDoubt } from '../format/differences';
import { Card } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { formatOf, type Answers } from '../format/statement-answers';
import { countText } from '../format/words';
import { FileColumns, Usage } from './statement-columns';
import { CONFIRM, Confirmation, FirstLines } from './statement-reading';

type Preview = Schemas['StatementPreview'];

/** Comparing a long statement takes a while. */
const PATIENT = { timeoutMs: 60_000 };

/** A workbook isn't text, and text may have any encoding. */
function base64Of(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener('load', () => {
      resolve((reader.result as string).split(',')[1] ?? '');
    });
    reader.addEventListener('error', () => {
      reject(new Error(`${file.name} cannot be read`));
    });
    reader.readAsDataURL(file);
  });
}

/** A person is here, so a reading that only may be wrong is asked about, too. */
function questionsOf(preview: Preview | undefined): Preview['questions'] {
  return preview === undefined ? [] : [...preview.questions, ...preview.warnings];
}

/** The answers that are typed into the form: to the questions, and one of the user's own. */
function answersIn(form: FormData, preview: Preview | undefined): Answers {
  const [setting = '', ...value] = textIn(form, 'answer').split('=');
  const typed = questionsOf(preview).map((each) => [each.setting, textIn(form, each.setting)] as const);
  return Object.fromEntries(
    [...typed, [setting.trim(), value.join('=').trim()] as const].filter(([, text]) => text !== ''),
  );
}

type Period = Pick<Schemas['ImportStatementRequest'], 'from' | 'to'>;

const PERIOD = { from: 'From (UTC)', to: 'To (UTC)' };

function periodIn(form: FormData): Period {
  const given = Object.keys(PERIOD).filter((name) => textIn(form, name) !== '');
  return Object.fromEntries(given.map((name) => [name, `${textIn(form, name)}:00Z`]));
}

/** A statement without trades doesn't show which time it covers. */
function PeriodFields(): ReactElement {
  return (
    <div className="filters">
      {Object.entries(PERIOD).map(([name, label]) => (
        <label key={name} className="wide">
          {label}
          <input name={name} type="datetime-local" />
        </label>
      ))}
    </div>
  );
}

interface Upload {
  /** Undefined until the file was read. */
  readonly answers?: Answers;
  readonly preview?: Preview;
  readonly usage?: Schemas['StatementUsage'];
  readonly message?: string;
  readonly isBusy?: boolean;
}

async function requestOf(source: string, file: File, answers: Answers) {
  const content = await base64Of(file);
  return { source, content, contentEncoding: 'base64', answers: formatOf(answers) } as const;
}

/** Reads a file again after each answer, which stores nothing. Only the result of the latest request is shown. */
function useUpload(source: string, file: File | undefined) {
  const [upload, setUpload] = useState<Upload>({});
  const reading = useRef(new AbortController());
  const { state, edit, press } = useLifeCycle<Schemas['ImportedStatement']>();
  const begin = (next: Upload): AbortSignal => {
    reading.current.abort();
    reading.current = new AbortController();
    setUpload(next);
    edit(JSON.stringify(next.answers ?? null));
    return reading.current.signal;
  };
  return {
    ...upload,
    state,
    edit,
    reset: (): void => {
      begin({});
    },
    read: (answers: Answers): void => {
      if (file === undefined) return;
      const signal = begin({ ...upload, answers, message: 'Reading …', isBusy: true });
      const sender = new Sender(CONNECTION, signal, () => undefined);
      void requestOf(source, file, answers)
        .then((body) => dataOf(sender.send(api.POST('/v1/operator/statements/preview', { body }, PATIENT))))
        .then(
          (preview) => ({ preview }),
          (error: unknown) => ({ message: messageOf(error) }),
        )
        .then((result) => {
          if (!signal.aborted) setUpload({ answers, ...result });
        });
    },
    compare: (period: Period): void => {
      if (file === undefined) return;
      press({
        fields: JSON.stringify(period),
        question: '',
        subject: `Compare the statement ${file.name} of ${source}`,
        run: async (sender) => {
          const request = await requestOf(source, file, upload.answers ?? {});
          const body = { ...request, name: file.name, ...period, confirm: true };
          return sender.send(api.POST('/v1/operator/statements', { body }, PATIENT));
        },
        onDone: (imported) => {
          setUpload({ usage: imported.usage, message: importText(imported) });
        },
      });
    },
  };
}

function importText({
  source,
  trades,
  positions,
  openDifferences = 0,
  notes = [],
}: Schemas['ImportedStatement']): string {
  const compared = `${countText(trades, 'trade')} and ${countText(positions, 'position')} compared`;
  return [compared, `${source} has ${countText(openDifferences, 'open break')}`, ...notes].join('. ');
}

const BUTTONS = { read: 'Read', answer: 'Apply answers', confirm: 'Apply answers', compare: 'Compare' };

function stepOf(answers: Answers | undefined, preview: Preview | undefined): keyof typeof BUTTONS {
  if (answers === undefined) return 'read';
  if (preview === undefined || questionsOf(preview).length + preview.mistakes.length > 0) return 'answer';
  return preview.isConfirmed ? 'compare' : 'confirm';
}

/** First shows what Tekil reads in a file. It is only stored and compared as the user has seen it. */
export function StatementUpload(): ReactElement {
  const [source, setSource] = useState('');
  const [file, setFile] = useState<File>();
  const { answers, preview, usage, message, isBusy, state, edit, reset, read, compare } = useUpload(
    source.trim(),
    file,
  );
  const step = stepOf(answers, preview);
  const isNew = step === 'confirm';
  const answer = (more: Answers): void => {
    read({ ...answers, ...more });
  };
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const typed = answersIn(form, preview);
    const isAgreed = step === 'compare' || event.nativeEvent.submitter?.getAttribute('name') === CONFIRM;
    if (isAgreed && Object.keys(typed).length === 0) compare(periodIn(form));
    else answer(typed);
  };
  return (
    <Card title="Compare a statement">
      <form
        data-phase={state.phase}
        inert={state.phase === 'sending'}
        onSubmit={submit}
        onChange={({ currentTarget }) => {
          edit(JSON.stringify(periodIn(new FormData(currentTarget))));
        }}
        {...SINGLE_PRESSES}
      >
        <div className="filters">
          <FileFields
            source={source}
            onSource={(text) => {
              setSource(text);
              reset();
            }}
            onFile={(chosen) => {
              setFile(chosen);
              reset();
            }}
          />
          <button type="submit" className={isNew ? 'button' : 'button main'} disabled={isBusy}>
            {BUTTONS[step]}
          </button>
        </div>
        {isNew ? <p>This layout is new for the source. Check it, and confirm it below.</p> : null}
        {preview === undefined ? null : <Reading preview={preview} source={source.trim()} answer={answer} />}
        {answers === undefined ? null : <GivenAnswers answers={answers} read={read} />}
        {isNew && preview ? <Confirmation preview={preview} isBusy={isBusy === true} /> : null}
      </form>
      <Sources />
      <PhaseText state={state} />
      <output>{message}</output>
      {usage === undefined ? null : <Usage usage={usage} />}
    </Card>
  );
}

interface FileFieldsProps {
  readonly source: string;
  readonly onSource: (source: string) => void;
  readonly onFile: (file: File | undefined) => void;
}

function FileFields({ source, onSource, onFile }: FileFieldsProps): ReactElement {
  return (
    <>
      <label className="wide">
        Source
        <input
          name="source"
          required
          autoComplete="off"
          list="sources"
          value={source}
          onChange={({ target }) => {
            onSource(target.value);
          }}
        />
      </label>
      <label className="file">
        Statement (CSV, Excel or JSON lines)
        <input
          name="file"
          type="file"
          required
          accept=".csv,.tsv,.txt,.xlsx,.jsonl"
          onChange={({ target }) => {
            onFile(target.files?.[0]);
          }}
        />
      </label>
    </>
  );
}

/** A refusal names the answer that resolves it, so any answer can be typed, and taken back. */
function GivenAnswers({
  answers,
  read,
}: {
  readonly answers: Answers;
  readonly read: (answers: Answers) => void;
}): ReactElement {
  const given = Object.entries(answers);
  return (
    <div className="answers">
      <label>
        Another answer
        <input
          key={given.join()}
          name="answer"
          autoComplete="off"
          pattern="[^=]+=.+"
          placeholder="values.accountId.U123=acme"
        />
      </label>
      <div className="filters">
        {given.map(([setting, text]) => (
          <button
            key={setting}
            type="button"
            className="button"
            aria-label={`Remove ${setting}=${text}`}
            onClick={() => {
              read(Object.fromEntries(given.filter(([other]) => other !== setting)));
            }}
          >
            {setting}={text} ×
          </button>
        ))}
      </div>
    </div>
  );
}

function Sources(): ReactElement {
  return (
    <datalist id="sources">
      {useSources().map((source) => (
        <option key={source}>{source}</option>
      ))}
    </datalist>
  );
}

interface ReadingProps {
  readonly preview: Preview;
  readonly source: string;
  readonly answer: (answers: Answers) => void;
}

/** What Tekil has understood, and what it has to ask before it compares anything. */
function Reading({ preview, source, answer }: ReadingProps): ReactElement {
  const { trades, positions, tables, mistakes, usage, format } = preview;
  const questions = questionsOf(preview);
  const doubt = sourceDoubt(source, useSources(), preview);
  const hasMoney = format.compareMoney === true;
  return (
    <>
      {tables.map((table) => (
        <FileColumns key={table.place} table={table} hasMoney={hasMoney} answer={answer} />
      ))}
      <div className="answers">
        {questions.map(({ setting, question, answers }, index) => (
          <label key={setting} className="question">
            {question}
            <input
              name={setting}
              autoComplete="off"
              placeholder={answers.join(' or ')}
              list={`answers-${index}`}
            />
            <datalist id={`answers-${index}`}>
              {answers.map((each) => (
                <option key={each}>{each}</option>
              ))}
            </datalist>
          </label>
        ))}
        <label className="check">
          <input
            type="checkbox"
            checked={hasMoney}
            onChange={({ target }) => {
              answer({ compareMoney: String(target.checked) });
            }}
          />
          Also compare fees, cash and balances
        </label>
      </div>
      {mistakes.map((mistake) => (
        <p key={mistake} className="fault">
          {mistake}
        </p>
      ))}
      <p>
        Read as {countText(trades, 'trade')} and {countText(positions, 'position')}
        {questions.length === 0 ? '' : ', with the suggested answers'}.
      </p>
      <FirstLines preview={preview} />
      {trades + positions === 0 ? <PeriodFields /> : null}
      <Usage usage={usage} />
      {doubt === undefined ? null : <p className="question">{doubt}</p>}
    </>
  );
}
