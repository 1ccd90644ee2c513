import type { Request, Response } from 'express';
import { accountIdField, symbolField } from '../contracts/fields';
import { noteUnknownNames, type Noted } from '../db/known-names';
import type { Queryable } from '../db/pool';

/** Warnings for operators are in a header, so that lists, files and streams can have them too. */
export const NOTES_HEADER = 'Tekil-Notes';

export function setNotes(response: Response, notes: readonly string[]): void {
  if (notes.length === 0 || response.headersSent) return;
  response.setHeader(NOTES_HEADER, notes.join(' | ').replaceAll(/[^ -~]/g, '?'));
}

/** Puts warnings before those that the response has already. */
export function addNotes(response: Response, notes: readonly string[]): void {
  const earlier = response.getHeader(NOTES_HEADER);
  setNotes(response, earlier === undefined ? notes : [...notes, String(earlier)]);
}

/** Moves the warnings of a result to the header. */
export function noting<T>(response: Response, { notes, ...result }: Noted<T>): Omit<Noted<T>, 'notes'> {
  setNotes(response, notes);
  return result;
}

/** Warns of an unknown account or symbol in the path or the query. An action checks those in its body itself. */
export async function noteNamesInUrl(
  queryable: Queryable,
  request: Request,
  response: Response,
): Promise<void> {
  const { accountId, symbol } = { ...request.query, ...request.params };
  const names = {
    accountId: accountIdField.safeParse(accountId).data,
    symbol: symbolField.safeParse(symbol).data,
  };
  setNotes(response, await noteUnknownNames(queryable, names));
}
