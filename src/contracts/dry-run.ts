import { z } from 'zod';

export const dryRunBody = z
  .strictObject({
    notes: z
      .array(z.string())
      .meta({ description: 'The warnings of the change, such as the accounts that it endangers.' }),
  })
  .meta({ id: 'DryRun' });
