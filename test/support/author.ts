import type { Author } from '../../src/db/audit-log';

/** The operator in tests that are not about the audit log. */
export const TESTER: Author = { by: 'tester', reason: 'a test' };
