import express, { type Express, type Request, type RequestHandler, type Response } from 'express';
import { mergeFormats } from '../../files/statements/statement-answers';
import { StatementError } from '../../files/statements/statement-file';
import { previewStatement } from '../../files/statements/statement-preview';
import { importStatementBody, previewStatementBody, withdrawStatementBody } from '../../contracts/statements';
import { pageQuery } from '../../contracts/fields';
import type { FileBytes } from '../../files/tables/table-rows';
import { importStatementFile } from '../../db/reconciliation/import-statement-file';
import { findSourceFormat } from '../../db/reconciliation/statement-sources';
import { listStatements, withdrawStatement } from '../../db/reconciliation/statements';
import { findSourcesOf } from '../../db/positions/fill-list';
import type { OperatorDeps } from '../dependencies';
import { operatorOf } from '../authentication';
import { decodeCursor, pageOf } from '../paging';
import { invalidRequest, parseBody, parseQuery, refuseQuery } from '../parse-request';
import { onlyMethods, ProblemError, sendJson } from '../responses';

/** About 15,000 trades. order-worker and the CLI read larger files. */
const STATEMENT_LIMIT_BYTES = 2 * 1_048_576;
const ID = /^\d{1,18}$/;

/** Adds the routes that compare the books with a broker's. The scope of the key was checked before. */
export function addStatementRoutes(app: Express, deps: OperatorDeps, readBody: RequestHandler): void {
  const readStatement = express.raw({ type: () => true, limit: STATEMENT_LIMIT_BYTES, inflate: false });
  app
    .route('/v1/operator/statements')
    .get((request, response) => list(deps, request, response))
    .post(readStatement, (request, response) => upload(deps, request, response))
    .all(onlyMethods('GET', 'HEAD', 'POST'));
  app
    .route('/v1/operator/statements/preview')
    .post(readStatement, (request, response) => preview(deps, request, response))
    .all(onlyMethods('POST'));
  app
    .route('/v1/operator/statements/:statementId/withdraw')
    .post(readBody, (request, response) => withdraw(deps, request, response))
    .all(onlyMethods('POST'));
}

async function list({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  const { cursor, limit } = parseQuery(pageQuery, request);
  const place = cursor === undefined ? {} : { beforeId: decodeCursor(cursor, ID) };
  const { items, nextCursor } = pageOf(
    await listStatements(pool, { ...place, limit: limit + 1 }),
    limit,
    ({ id }) => id,
  );
  sendJson(response, 200, { statements: items, nextCursor });
}

async function upload({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const { content, contentEncoding, ...named } = parseBody(importStatementBody, request);
  const file = bytesOf(content, contentEncoding);
  const statement = { ...named, file, importedBy: operatorOf(response) };
  sendJson(response, 200, await refusing(() => importStatementFile(pool, statement)));
}

async function preview({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const {
    source,
    content,
    contentEncoding,
    format = {},
    answers = {},
  } = parseBody(previewStatementBody, request);
  const known = source === undefined ? undefined : await findSourceFormat(pool, source);
  const given = mergeFormats(known?.answers ?? {}, format, answers);
  const file = bytesOf(content, contentEncoding);
  const read = await refusing(() => previewStatement(file, given, known?.learned ?? {}));
  const ids = read.firstTrades.map(({ executionId }) => executionId);
  sendJson(response, 200, { ...read, bookedAs: await findSourcesOf(pool, ids) });
}

async function withdraw({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const { reason } = parseBody(withdrawStatementBody, request);
  const id = String(request.params['statementId']);
  const by = operatorOf(response);
  const statement = ID.test(id) ? await withdrawStatement(pool, { id, reason, by }) : undefined;
  if (statement === undefined) throw new ProblemError('STATEMENT_NOT_FOUND', `there is no statement ${id}`);
  sendJson(response, 200, statement);
}

function bytesOf(content: string, encoding: 'text' | 'base64' | undefined): FileBytes {
  const bytes = Buffer.from(content, encoding === 'base64' ? 'base64' : 'utf8');
  return () => [bytes];
}

/** @throws {ProblemError} INVALID_REQUEST if the statement can't be read */
async function refusing<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (!(error instanceof StatementError)) throw error;
    throw invalidRequest([{ field: 'content', message: error.message }]);
  }
}
