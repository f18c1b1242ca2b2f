import assert from 'node:assert/strict';
import { once } from 'node:events';
import pg from 'pg';
import Cursor from 'pg-cursor';

const pool = new pg.Pool({ max: 4 });
await pool.query('CREATE TABLE item (id serial PRIMARY KEY, name text UNIQUE, tags text[], data jsonb, at timestamptz, raw bytea)');
const item = { name: "ü'", tags: ['a,b', null], data: { n: [1] }, at: new Date(1700000000123), raw: Buffer.from([0, 255]) };
const inserted = await pool.query('INSERT INTO item (name, tags, data, at, raw) VALUES ($1, $2, $3, $4, $5) RETURNING *', Object.values(item));
assert.deepEqual(inserted.rows, [{ id: 1, ...item }]);

const insert = { name: 'insert', text: 'INSERT INTO item (name) VALUES ($1)' };
await Promise.all(Array.from({ length: 20 }, (_, i) => pool.query({ ...insert, values: [`item ${i}`] })));
await assert.rejects(pool.query({ ...insert, values: ['item 0'] }), { code: '23505', constraint: 'item_name_key' });

const client = await pool.connect();
await client.query('BEGIN');
assert.equal((await client.query('DELETE FROM item')).rowCount, 21);
await client.query('ROLLBACK');
const cursor = client.query(new Cursor('SELECT id FROM item WHERE id > $1 ORDER BY id', [17]));
assert.deepEqual(await cursor.read(3), [{ id: 18 }, { id: 19 }, { id: 20 }]);
await cursor.close();
client.release();

const listener = new pg.Client({ port: Number(process.env.OTHER_PORT) });
await listener.connect();
await listener.query('LISTEN items');
const [[notification]] = await Promise.all([once(listener, 'notification'), pool.query("NOTIFY items, 'new'")]);
assert.equal(notification.payload, 'new');
await listener.end();
await pool.end();
console.log('passed');
