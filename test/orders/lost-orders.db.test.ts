import { randomUUID } from 'node:crypto';
import { parkExecutions } from '../../src/db/executions/parked-executions';
import { inTransaction } from '../../src/db/transaction';
import { hashExecution } from '../../src/domain/content-hash';
import { TemporalUnavailableError } from '../../src/temporal/interfaces';
import { anOrder, startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anExecutionOf, anOrderCommand } from '../support/orders';

describe('an order whose workflow has ended and which the database has forgotten', () => {
  let api: HttpApi;
  let client: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi();
    client = await api.client();
  });
  afterAll(async () => {
    await api.stop();
  });
  beforeEach(() => {
    api.workflows.onStart = () => Promise.resolve('closed');
    api.workflows.acceptBy = '2026-03-14T09:26:53Z';
    api.workflows.result = undefined;
  });

  const submit = (body = anOrder()) => client.submit(body);
  const countOrders = async (): Promise<unknown> => {
    const { rows } = await api.pool.query('select count(*)::integer as count from orders');
    return (rows[0] as { count: unknown }).count;
  };

  test('is never refused if it was accepted, because the venue may work it', async () => {
    api.workflows.result = { outcome: 'accepted', status: 'FILLED', cumulativeQuantity: '10' };
    const before = await countOrders();
    const answer = await submit();
    expect(answer).toMatchObject({ status: 503, json: { code: 'ORDERS_MISSING' } });
    expect(answer.headers['retry-after']).toBe('1');
    expect(await countOrders()).toBe(before);
  });

  test('is never refused if the venue has reported something about it', async () => {
    const command = anOrderCommand({ accountId: client.accountId, clientOrderId: randomUUID() });
    await inTransaction(api.pool, (connection) =>
      parkExecutions(connection, [hashExecution(anExecutionOf(command, 'FILL'))]),
    );
    const { clientOrderId } = command.request;
    expect(await submit(anOrder({ clientOrderId }))).toMatchObject({
      status: 503,
      json: { code: 'ORDERS_MISSING' },
    });
  });

  test('gets its refusal again, byte for byte', async () => {
    const refusal = {
      code: 'STALE_QUOTE',
      detail: 'stale quote: 1240 ms',
      facts: { quote: { ageMs: 1240 } },
    } as const;
    api.workflows.onStart = (command) => api.workflows.acceptHere(command, refusal);
    const other = anOrder();
    const { body } = await submit(other);
    const forgotten = anOrder();
    const first = body.replace(other.clientOrderId, forgotten.clientOrderId);
    api.workflows.onStart = () => Promise.resolve('closed');
    api.workflows.result = {
      ...{ outcome: 'refused', status: 'REFUSED', cumulativeQuantity: '0' },
      ...{ code: 'STALE_QUOTE', refusal: first },
    };
    expect(await submit(forgotten)).toMatchObject({ status: 409, body: first });
  });

  test('gets another workflow if the first one could not decide, because the database was away', async () => {
    api.workflows.result = { outcome: 'undecided', status: 'REFUSED', cumulativeQuantity: '0' };
    let starts = 0;
    api.workflows.onStart = (command) => {
      starts += 1;
      return starts === 1 ? Promise.resolve('closed') : api.workflows.acceptHere(command);
    };
    expect(await submit()).toMatchObject({ status: 201 });
    expect(starts).toBe(2);
  });

  test('is refused if its workflow was terminated before it was accepted', async () => {
    expect(await submit()).toMatchObject({ status: 409, json: { code: 'ABANDONED' } });
  });

  test('is not refused for that until it is certain that the database has forgotten nothing', async () => {
    const uncertain = await startHttpApi({ books: { state: 'unknown' } });
    uncertain.workflows.onStart = () => Promise.resolve('closed');
    uncertain.workflows.acceptBy = '2026-03-14T09:26:53Z';
    const answer = await (await uncertain.client()).submit(anOrder());
    await uncertain.stop();
    expect(answer).toMatchObject({ status: 503, json: { code: 'ORDERS_MISSING' } });
  });
});

describe('while the database is read-only', () => {
  let api: HttpApi;
  let client: HttpClient;
  let operator: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi();
    client = await api.client();
    operator = await api.client('operations', 'operator');
  });
  afterAll(async () => {
    await api.stop();
  });

  test('known orders are answered, all else gets 503, and connections to it are closed', async () => {
    const known = anOrder();
    const first = await client.submit(known);
    expect(first.status).toBe(201);
    const { rows } = await api.pool.query<{ name: string }>('select current_database() as name');
    const database = rows[0]!.name;
    await api.pool.query(`alter database ${database} set default_transaction_read_only = on`);
    // The setting applies to new connections only, as after a failover.
    await api.pool.query(
      'select pg_terminate_backend(pid, 9000) from pg_stat_activity where datname = $1 and pid <> pg_backend_pid()',
      [database],
    );
    const connection = await api.pool.connect();
    connection.release(true);
    expect((await client.submit(known)).body).toBe(first.body);
    const unavailable = { status: 503, json: { code: 'DATABASE_UNAVAILABLE' } };
    expect(await client.submit(anOrder())).toMatchObject(unavailable);
    // The order's workflow waits for the database.
    api.workflows.onCancel = () => Promise.reject(new TemporalUnavailableError('no answer in time'));
    const { clientOrderId } = known;
    expect(await client.call('POST', `/v1/orders/${clientOrderId}/cancel`)).toMatchObject(unavailable);
    const path = `/v1/operator/orders/${client.accountId}/${clientOrderId}/cancel`;
    const action = {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ reason: 'asked by phone' }),
    };
    expect(await operator.call('POST', path, action)).toMatchObject(unavailable);
    expect(api.workflows.starts).toHaveLength(1);
    expect(api.pool.totalCount).toBe(0);
  });
});
