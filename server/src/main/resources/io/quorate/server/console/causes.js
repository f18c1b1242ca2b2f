// Names the likely cause of a slow run from the largest part of its time, and gives the evidence in a sentence.
import {millis, plural} from './parts.js';

const SCANNED_KEYS_MIN = 1000;
const KEYS_PER_ROW_MIN = 100;
const SCAN_SHARE_MIN = 0.2;
const QUICK_FAILURE_MILLIS = 100;
const TABLES_NAMED_MAX = 3;

// A waiter asks who holds its row twice a second, so a longer wait for one holder was not spent behind others.
const ONE_HOLDER_MILLIS_MIN = 1000;

// The parts of a run, which add up to its duration.
export const PARTS = [
  {key: 'plan_ms', label: 'planning', tone: 'tone-purple', cause: planning},
  {key: 'timestamp_ms', label: 'timestamps', tone: 'tone-pink', cause: timestamps},
  {key: 'lock_ms', label: 'locks', tone: 'tone-red', cause: locks},
  {key: 'read_ms', label: 'reads', tone: 'tone-blue', cause: reads},
  {key: 'commit_ms', label: 'commit', tone: 'tone-green', cause: commit},
  {key: 'replication_ms', label: 'replication', tone: 'tone-teal', cause: replication},
  {key: 'disk_ms', label: 'disk', tone: 'tone-amber', cause: disk},
  {key: 'other_ms', label: 'other', tone: 'tone-gray', cause: execution},
];

// Returns {name, evidence, tone}. `runs` are all that are known of the period.
export function causeOf(run, runs) {
  if (run.sqlstate && run.duration_ms < QUICK_FAILURE_MILLIS) return {name: 'Error', tone: 'bad'};
  const part = PARTS.reduce((largest, each) => run[each.key] > run[largest.key] ? each : largest);
  return {tone: part.tone, ...part.cause(run, millis(run[part.key]), runs)};
}

export const readsTooMuch = (plan, keys, rows) =>
  keys >= SCANNED_KEYS_MIN && keys >= KEYS_PER_ROW_MIN * rows && filteredScans(plan).length > 0;

export function lockName({kind, relation, key}) {
  if (kind === 'advisory') return 'an advisory lock';
  if (kind === 'object') return 'a catalog lock';
  if (kind === 'table') return relation ? `the table ${relation}` : 'a table';
  return key ? `the row ${key}` : ['a row', relation].filter(Boolean).join(' of ');
}

// The tables that a plan reads whole in order to filter them, as SQL writes their names. An alias may follow a name.
function filteredScans(plan) {
  return [...new Set((plan ?? '').split(/^\s*->/m).filter(node => node.includes('Filter: '))
    .flatMap(node => node.match(/Seq Scan on ((?:"[^"]*")+|\S+)/)?.[1] ?? []))];
}

// The first in a queue waits for the holder alone. If that took as long as this run's wait, the holder is to blame.
// Otherwise the time went to the others in the queue.
function locks(run, time, runs) {
  if (!run.kind) return {name: 'Lock wait', evidence: `Waited ${time} for locks.`};
  const lead = run.wait_ms < 0.9 * run.lock_ms ? `Waited ${time} for locks, of that` : 'Waited';
  const waited = `${lead} ${millis(run.wait_ms)} for ${lockName(run)}`;
  if (run.kind === 'latch') {
    return {name: run.queue_length > 0 ? 'Hot row' : 'Lock wait', evidence: `${waited}, while earlier writes to it were replicated.`};
  }
  const firstWaitedAsLong = runs.some(first =>
    first.queue_length === 0 && first.key === run.key && first.holder_pid === run.holder_pid && 2 * first.wait_ms >= run.wait_ms);
  const isOneHolder = 2 * (run.holder_ms ?? Infinity) >= run.wait_ms && (run.wait_ms >= ONE_HOLDER_MILLIS_MIN || firstWaitedAsLong);
  if (run.kind === 'row' && !isOneHolder) {
    const others = run.queue_length > 0 ? `${run.queue_length + 1} transactions` : 'other transactions';
    return {name: 'Hot row', evidence: `${waited}, behind ${others} that wanted it too.`};
  }
  const holder = run.holder_pid == null ? 'another transaction' : `session ${run.holder_pid}`;
  const held = run.holder_ms == null ? '' : ` in a transaction of ${millis(run.holder_ms)}`;
  return {name: 'Lock wait', evidence: `${waited}, which ${holder} held${held}.`};
}

function fullScan(run) {
  const tables = filteredScans(run.plan);
  const named = tables.length > TABLES_NAMED_MAX ? [...tables.slice(0, TABLES_NAMED_MAX), 'another table'] : tables;
  return readsTooMuch(run.plan, run.keys_read, run.rows) && {
    name: 'Full scan', tone: 'tone-blue',
    evidence: `Read ${plural(run.keys_read, 'key')} for ${plural(run.rows, 'row')}. `
      + `An index on ${named.join(' or ')} may be missing.`,
  };
}

function restarts(run) {
  return run.restarts > 1 && {name: 'Restarts', tone: 'tone-red', evidence: `Restarted ${run.restarts} times: ${run.restart_reason}.`};
}

// Every part that computes stretches while the gateway has no processor, so the largest says nothing then.
function cpuWait(run) {
  return run.cpu_wait_percent != null && {
    name: 'CPU wait', tone: 'tone-amber',
    evidence: `Node ${run.node} spent ${run.cpu_wait_percent} % of its working time waiting for a processor.`,
  };
}

function reads(run, time) {
  return fullScan(run) || restarts(run) || cpuWait(run)
    || {name: 'Reads', evidence: `Took ${time} to read ${plural(run.keys_read, 'key')}, with ${plural(run.round_trips, 'round trip')}.`};
}

function execution(run, time) {
  return fullScan(run) || restarts(run) || cpuWait(run)
    || {name: 'Execution', evidence: `Spent ${time} outside planning, locks, reads and the commit.`};
}

// A statement's slowest run is often its first, which also plans. Later runs reuse the plan but repeat the scan.
function planning(run, time) {
  const scansForLong = run.read_ms + run.other_ms >= SCAN_SHARE_MIN * run.duration_ms;
  return (scansForLong && fullScan(run)) || cpuWait(run) || {name: 'Planning', evidence: `Took ${time} to plan.`};
}

function timestamps(run, time) {
  return cpuWait(run) || {name: 'Timestamps', evidence: `Waited ${time} for the timestamp oracle.`};
}

function commit(run, time) {
  return restarts(run) || cpuWait(run) || {name: 'Commit', evidence: `Took ${time} to commit, not counting disks and replication.`};
}

function replication(_, time) {
  return {name: 'Replication', evidence: `Waited ${time} for a majority of replicas. History shows their disks and the network.`};
}

function disk(run, time) {
  return {name: 'Slow disk', evidence: `Waited ${time} for ${run.disk_node ? `the disk of node ${run.disk_node}` : 'a disk'} to sync the log.`};
}
