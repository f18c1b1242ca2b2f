import assert from 'node:assert/strict';
import { Logger, makeWorkerUtils, parseCrontab, run, runOnce } from 'graphile-worker';

const errors = [];
const logger = new Logger(() => (level, message) => level === 'error' && errors.push(message));
const node = (port) => ({ connectionString: `postgres://127.0.0.1:${port}/${process.env.PGDATABASE}`, logger, noHandleSignals: true });
const [first, second] = [process.env.PGPORT, process.env.OTHER_PORT].map(node);

const utils = await makeWorkerUtils(first);
await utils.migrate();
const query = (sql) => utils.withPgClient(async (client) => (await client.query(sql)).rows);

// A job with the same key replaces the earlier one. A failed job is kept for another attempt.
await utils.addJob('fail', { n: 1 }, { jobKey: 'k' });
const job = await utils.addJob('fail', { n: 2 }, { jobKey: 'k', flags: ['slow'] });
await runOnce({ ...second, taskList: { fail: ({ n }) => { throw new Error(`no ${n}`); } } });
assert.deepEqual(await query('SELECT attempts, last_error FROM graphile_worker.jobs'), [{ attempts: 1, last_error: 'no 2' }]);
assert.equal(errors.splice(0).length, 1);
assert.equal((await utils.rescheduleJobs([job.id], { priority: 5 }))[0].priority, 5);
assert.equal((await utils.permanentlyFailJobs([job.id], 'enough'))[0].attempts, 25);
assert.equal((await utils.completeJobs([job.id])).length, 1);

// Workers on both nodes get each job once, and those of a named queue in order.
const seen = { any: [], ordered: [] };
const all = Promise.withResolvers();
const note = ({ list, n }) => {
  seen[list].push(n);
  if (seen.any.length + seen.ordered.length >= 30) {
    all.resolve();
  }
};
const runners = await Promise.all([first, second].map((each) =>
  run({ ...each, concurrency: 3, taskList: { note }, parsedCronItems: parseCrontab('0 3 1 1 * yearly') })));
const numbers = (count) => Array.from({ length: count }, (_, n) => n);
await utils.addJobs(numbers(20).map((n) => ({ identifier: 'note', payload: { list: 'any', n } })));
await query(`SELECT graphile_worker.add_job('note', json_build_object('list', 'ordered', 'n', n), queue_name => 'q', priority => n)
             FROM generate_series(0, 9) n`);
await all.promise;
await Promise.all(runners.map((runner) => runner.stop()));
assert.deepEqual(seen.any.toSorted((a, b) => a - b), numbers(20));
assert.deepEqual(seen.ordered, numbers(10));

await utils.addJob('note', {}, { jobKey: 'gone' });
await query("SELECT graphile_worker.remove_job('gone')");
await utils.forceUnlockWorkers(['nobody']);
await utils.cleanup({ tasks: ['GC_TASK_IDENTIFIERS', 'GC_JOB_QUEUES', 'DELETE_PERMAFAILED_JOBS'] });
assert.deepEqual(await query("SELECT id FROM graphile_worker.jobs WHERE task_identifier <> 'yearly'"), []);
await utils.release();
assert.deepEqual(errors, []);
console.log('passed');
