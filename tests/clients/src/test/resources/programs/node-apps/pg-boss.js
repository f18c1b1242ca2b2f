import assert from 'node:assert/strict';
import { PgBoss } from 'pg-boss';

// Two instances on two nodes install the schema at the same time.
const [boss, other] = [process.env.PGPORT, process.env.OTHER_PORT].map((port) => new PgBoss({ port: Number(port) }));
for (const each of [boss, other]) {
  each.on('error', (error) => { throw error; });
}
await Promise.all([boss.start(), other.start()]);

await boss.createQueue('dead');
await boss.createQueue('mail', { retryLimit: 1, deadLetter: 'dead' });
await boss.createQueue('single', { policy: 'short', partition: true });

const id = await boss.send('mail', { to: 'é' });
for (const state of ['retry', 'failed']) {
  assert.deepEqual((await other.fetch('mail')).map((job) => job.data), [{ to: 'é' }]);
  await other.fail('mail', id, { reason: 'full' });
  assert.equal((await boss.getJobById('mail', id)).state, state);
}
assert.equal((await boss.fetch('dead')).length, 1);

const first = await boss.send('single', {}, { singletonKey: 'k' });
assert.equal(await other.send('single', {}, { singletonKey: 'k' }), null);
await boss.cancel('single', first);
await boss.resume('single', first);
assert.equal((await other.fetch('single'))[0].id, first);
await other.complete('single', first, { done: true });
assert.deepEqual((await boss.getJobById('single', first)).output, { done: true });

// Workers on both nodes get each job once.
const numbers = Array.from({ length: 40 }, (_, n) => n);
const seen = [];
const all = Promise.withResolvers();
await boss.insert('mail', numbers.map((n) => ({ data: { n } })));
await Promise.all([boss, other].map((each) => each.work('mail', { batchSize: 7, pollingIntervalSeconds: 0.5 }, async (jobs) => {
  if (seen.push(...jobs.map((job) => job.data.n)) >= numbers.length) {
    all.resolve();
  }
})));
await all.promise;
await Promise.all([boss, other].map((each) => each.offWork('mail', { wait: true })));
assert.deepEqual(seen.toSorted((a, b) => a - b), numbers);

await boss.subscribe('signup', 'single');
await other.publish('signup', { user: 1 });
assert.deepEqual((await boss.fetch('single'))[0].data, { user: 1 });
await boss.schedule('single', '0 3 1 1 *');
assert.equal((await other.getSchedules()).length, 1);
await boss.unschedule('single');

await boss.supervise();
assert.equal((await boss.getQueueStats('mail', { force: true }))[0].totalCount, 41);
const drift = await boss.detectSchemaDrift();
assert.ok(drift.ok, JSON.stringify(drift, null, 1));
await boss.deleteAllJobs('mail');
await boss.deleteQueue('single');
assert.equal(await boss.getQueue('single'), null);
await Promise.all([boss.stop(), other.stop()]);
console.log('passed');
