import { InvalidArgumentError, Option, type Command } from 'commander';
import { venueSourceField } from '../contracts/fields';
import { setAutoClose } from '../db/closing-days/auto-close';
import type { Once } from '../db/once';
import { choiceText } from '../domain/closing-days';
import { readDayEnd } from './day-end';
import { jsonOption, printOne } from './output';
import { keyed, keyOption } from './retries';
import {
  databaseUrlOption,
  operatorOption,
  parseField,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';

/** A week. */
const MAX_HOURS = 168;

interface AutoCloseOptions extends ActionOptions {
  readonly after?: number;
  readonly await?: readonly string[];
  readonly off?: true;
}

/** `tekil statement auto-close` */
export function addAutoClose(statement: Command): void {
  statement
    .command('auto-close')
    .description('close each day by itself, from the present one on; "tekil night show" says what waits')
    .addOption(new Option('--after <delay>', "time after a day's end, e.g. 2h or 30m").argParser(parseDelay))
    .addOption(
      new Option(
        '--await <source>',
        "an account that has traded there also waits for this source's statement; repeat it for several",
      ).argParser((text, others?: readonly string[]) => [
        ...(others ?? []),
        parseField(venueSourceField)(text),
      ]),
    )
    .addOption(new Option('--off', 'close no more days').conflicts(['after', 'await']))
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(keyOption())
    .addOption(jsonOption())
    .addOption(databaseUrlOption())
    .action(keyed(choose));
}

/** Returns minutes. */
function parseDelay(text: string): number {
  const [, hours, minutes] = /^(?:(\d{1,5})h)?(?:(\d{1,5})m)?$/.exec(text) ?? [];
  const total = Number(hours ?? 0) * 60 + Number(minutes ?? 0);
  if ((hours ?? minutes) !== undefined && total <= MAX_HOURS * 60) return total;
  throw new InvalidArgumentError(`It must be like 2h, 30m or 1h30m, and at most ${MAX_HOURS}h.`);
}

function choose(
  { databaseUrl, json, after, await: awaits = [], off, by, reason }: AutoCloseOptions,
  once: Once,
): Promise<void> {
  if ((after ?? off) === undefined) throw new Error('nothing was changed: --after or --off is required');
  const wanted = after === undefined ? undefined : { afterMinutes: after, awaits: [...awaits] };
  return withPool('statement', databaseUrl, async (pool) => {
    const calendar = { tradingDayEnd: await readDayEnd(pool) };
    const { autoClose, notes } = await once.run(pool, (connection) =>
      setAutoClose(connection, wanted, { by, reason }, calendar),
    );
    printOne({ json }, { autoClose }, () => [choiceText(autoClose)]);
    printNotes(notes);
  });
}
