import { randomBytes } from 'node:crypto';
import { Client } from 'pg';
import { codeBlocks } from '../support/documentation';
import { grantServiceRole, serviceRoleOf } from '../database/service-role';
import { createTestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

test("the runbook's rotation of the password refuses no process", async () => {
  const database = await createTestDatabase();
  const { pool } = database;
  // Roles belong to the server, which tests share.
  const user = `tekil_${randomBytes(6).toString('hex')}`;
  const [create = '', listSessions = '', remove = ''] = codeBlocks()
    .filter(({ info }) => info === 'sql rotation')
    .map(({ text }) =>
      text.replace(/tekil_service\w*/, serviceRoleOf(database.url)).replaceAll(/\btekil(?=\b|_2)/g, user),
    );
  const writeAs = async (username: string, password: string, meanwhile?: () => Promise<void>) => {
    const client = new Client(Object.assign(new URL(database.url), { username, password }).href);
    await client.connect();
    try {
      await client.query('delete from task_failures');
      await meanwhile?.();
    } finally {
      await client.end();
    }
  };
  try {
    await grantServiceRole(pool);
    await pool.query(`create role ${user} login password 'password2' in role ${serviceRoleOf(database.url)}`);

    await pool.query(create);
    await writeAs(user, 'password2', async () => {
      await writeAs(`${user}_2`, 'password4');
      expect((await pool.query(listSessions)).rowCount).toBe(1);
    });
    await waitFor('the end of the old session', async () => (await pool.query(listSessions)).rowCount === 0);
    await pool.query(remove);

    await writeAs(`${user}_2`, 'password4');
    await expect(writeAs(user, 'password2')).rejects.toThrow(user);
  } finally {
    await pool.query(`drop role if exists ${user}, ${user}_2`);
    await database.drop();
  }
});
