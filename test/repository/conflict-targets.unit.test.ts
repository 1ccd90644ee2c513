import { readdirSync, readFileSync } from 'node:fs';

/** Without a target, `on conflict` takes any unique key for the identity, even a number from a sequence that is behind. */

/** Each of these tables has two identities, and a clause can name only one. */
const WITH_TWO_IDENTITIES = [
  // The symbol, and its currencies.
  'migrations/functions/choose_currency_pairs.sql',
  // The client's id of a replacement, and the attempt by which the venue knows it.
  'src/db/orders/replacements.ts',
  // Orders and commands: Tekil's name, and the id at the venue, which is a hash of it.
  'src/venues/kit/journal-commands.ts',
  'src/venues/kit/journal-commands.ts',
];

test('each "on conflict" names the identity of its rows', () => {
  const files = ['activities', 'migrations/functions', 'migrations/venues', 'src']
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`),
    )
    .filter((file) => /\.(ts|sql|java)$/.test(file));
  const withoutTarget = files.flatMap((file) => {
    const code = readFileSync(file, 'utf8').replaceAll(/^ *(\/?\*|\/\/|--).*/gm, '');
    return [...code.matchAll(/on\s+conflict\s+do\b/gi)].map(() => file);
  });
  expect(withoutTarget.toSorted()).toEqual(WITH_TWO_IDENTITIES);
});
