import { Option, type Command } from 'commander';
import { runDemo } from '../dev/demo/demo';
import { LOCAL_VENUES, type LocalVenue } from '../dev/home';
import { runTekil } from '../dev/start';

/** `tekil start` */
export function registerStart(program: Command): void {
  program
    .command('start')
    .addOption(
      new Option(
        '--venue <name>',
        'who fills the orders: a simulated venue, two of them, one that speaks FIX, a paper account at Alpaca, or your own venue adapter (none)',
      )
        .choices(LOCAL_VENUES)
        .default('simulated'),
    )
    .addHelpText(
      'after',
      '\nThe data is kept in .tekil-data, unless the variable TEKIL_DATA names another folder.',
    )
    .action(async ({ venue }: { readonly venue: LocalVenue }) => {
      // An interrupted start may still be waiting for something.
      process.exit(await runTekil(venue, process.env));
    });
}

/** `tekil demo` */
export function registerDemo(program: Command): void {
  program.command('demo').action(runDemo);
}
