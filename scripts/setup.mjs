import { main, setUp } from './lib/set-up.mjs';

await main(async () => {
  await setUp();
});
