import { UnknownNameError } from '../../db/trading/rule-checks';
import { invalidRequest } from '../parse-request';

/** @throws {ProblemError} INVALID_REQUEST if the work finds a name that doesn't exist */
export async function refusingUnknownNames<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof UnknownNameError)) throw error;
    throw invalidRequest([{ field: error.field, message: error.message }]);
  }
}
