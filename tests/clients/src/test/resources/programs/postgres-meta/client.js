// Lists every kind of object, and edits a table as Supabase Studio does.
import assert from 'node:assert/strict'
import { PostgresMeta } from '@supabase/postgres-meta'

const { PGUSER, PGPASSWORD, PGHOST, PGPORT, PGDATABASE } = process.env
const meta = new PostgresMeta({
  connectionString: `postgres://${PGUSER}:${encodeURIComponent(PGPASSWORD)}@${PGHOST}:${PGPORT}/${PGDATABASE}`,
})

async function ok(request) {
  const { data, error } = await request
  assert.equal(error, null)
  return data
}

const { id } = await ok(meta.tables.create({ name: 'draft', comment: 'Things to do' }))
await ok(meta.columns.create({ table_id: id, name: 'id', type: 'int8', is_identity: true, is_primary_key: true }))
const title = await ok(meta.columns.create({ table_id: id, name: 'name', type: 'varchar', default_value: 'none' }))
await ok(meta.columns.update(title.id, { name: 'title', type: 'text', is_nullable: false, check: "name <> ''" }))
await ok(meta.tables.update(id, { name: 'task', rls_enabled: true }))
await ok(meta.policies.create({ name: 'visible', table: 'task', definition: 'id > 0' }))
await ok(meta.functions.create({ name: 'keep', return_type: 'trigger', language: 'plpgsql', definition: 'BEGIN RETURN NEW; END' }))
await ok(meta.triggers.create({
  name: 'kept', table: 'task', function_name: 'keep', activation: 'BEFORE', events: ['INSERT'], orientation: 'ROW',
}))
await ok(meta.query(`
  CREATE TYPE mood AS ENUM ('calm');
  CREATE TABLE note (task int8 REFERENCES task);
  CREATE VIEW titles AS SELECT id, title FROM task;
  CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM task;
  INSERT INTO task (title) VALUES ('a'), ('b')`))
await ok(meta.query('ANALYZE task'))

const task = (await ok(meta.tables.list())).find(table => table.name === 'task')
assert.deepEqual(
  [task.comment, task.live_rows_estimate, task.rls_enabled, task.primary_keys[0].name, task.relationships[0].source_table_name],
  ['Things to do', 2, true, 'id', 'note'])
assert.deepEqual(task.columns.map(column => `${column.name} ${column.format}`).sort(), ['id int8', 'title text'])

for (const [kind, name] of Object.entries({
  columnPrivileges: 'title', columns: 'title', config: 'wal_level', extensions: 'pgcrypto', functions: 'keep',
  indexes: 'draft_pkey', materializedViews: 'total', policies: 'visible', relationships: 'note_task_fkey', roles: PGUSER,
  schemas: 'public', tablePrivileges: 'task', triggers: 'kept', types: 'mood', views: 'titles',
})) {
  assert.match(JSON.stringify(await ok(meta[kind].list())), new RegExp(name), kind)
}
assert.deepEqual(await ok(meta.foreignTables.list()), [])
assert.deepEqual(await ok(meta.publications.list({})), [])
assert.equal((await ok(meta.version.retrieve())).version_number, 150000)

await ok(meta.columns.remove(title.id, { cascade: true }))
await ok(meta.tables.remove(id, { cascade: true }))
await meta.end()
console.log('passed')
