import { PROGRAMS } from './support/command-line';

/** `npm run bench`. Each file reads the command line when it is loaded. */
const [first = ''] = process.argv.slice(2);
const isProgram = PROGRAMS.includes(first);
if (isProgram) process.argv.splice(2, 1);
void import(`./${isProgram ? first : 'whole-system'}.ts`);
