import {get} from './api.js';
import {h} from './dom.js';
import {badge, card, count, duration, empty, numbers, plural, table, tiles} from './parts.js';

const ROWS_MAX = 100;

function lockName({kind, mode, database, schema, relation, key}) {
  if (kind === 'advisory') return 'an advisory lock';
  if (kind === 'object') return 'a catalog lock';
  const name = relation == null ? 'a table' : h('code', schema === 'public' ? relation : `${schema}.${relation}`);
  const place = database != null && ` in database ${database}`;
  if (kind === 'table') return [`${mode} on `, name, place];
  if (key == null) return ['a row of ', name, place];
  return ['the row ', h('code', key), schema !== 'public' && [' of ', name], place];
}

// The server looks up the blockers of the first waits only.
function describeWait(wait) {
  const blockers = wait.hasBlockers && `, blocked by ${wait.blockers.join(', ') || 'a transaction that is ending'}`;
  return ['waits for ', lockName(wait), blockers];
}

function stateBadge(session, isWaiting) {
  if (isWaiting) return badge('bad', 'waiting');
  if (session.isQueued) return badge('warn', 'queued');
  return session.state && badge(session.state === 'active' ? 'good' : 'warn', session.state);
}

// Each session appears once, below the first blocker that reaches it. A deadlock has no root, so any member is one.
function waitTree(waits, sessions) {
  const placed = new Set();
  const item = pid => {
    placed.add(pid);
    const session = sessions.get(pid) ?? {};
    const wait = waits.get(pid);
    const waiters = [...waits.values()].filter(each => !placed.has(each.pid) && each.blockers.includes(pid));
    for (const each of waiters) placed.add(each.pid);
    const what = wait ? describeWait(wait) : 'holds the lock';
    const since = wait ? session.stateSeconds : session.seconds;
    return h('li',
      h('div',
        h('div.row', h('strong', `Session ${pid}`), stateBadge(session, wait), h('span', what),
          h('span.note', [session.user, session.application,
            since != null && `${wait ? 'statement' : 'transaction'} began ${duration(since)} ago`].filter(Boolean).join(' · '))),
        session.query && h('p.note', session.state?.startsWith('idle') ? 'Last statement: ' : 'Statement: ', h('code', session.query)),
        !wait && sessions.has(pid) && h('p.note', 'To end the session: ', h('code', `SELECT pg_terminate_backend(${pid});`))),
      waiters.length > 0 && h('ul', waiters.map(each => item(each.pid))));
  };
  const listed = [...waits.values()].filter(wait => wait.hasBlockers);
  const roots = listed.flatMap(wait => wait.blockers).filter(pid => !waits.get(pid)?.hasBlockers);
  const tree = h('ul.waits', [...roots, ...listed.map(wait => wait.pid)].map(pid => !placed.has(pid) && item(pid)));
  const rest = [...waits.keys()].filter(pid => !placed.has(pid)).length;
  return [tree, rest > 0 && empty(`${plural(rest, 'more waiting session')} left out.`)];
}

function queueTable(queued) {
  const roles = [...Map.groupBy(queued, session => session.user)].map(([user, sessions]) => ({user, sessions}));
  return table([
    {title: 'User', kind: 'name', cell: role => role.user},
    {title: 'Waiting', kind: 'number', cell: role => count(role.sessions.length)},
    {title: 'Oldest transaction', kind: 'number', cell: role => duration(role.sessions[0].seconds)},
    {title: 'Its statement', kind: 'fill', cell: ({sessions: [{query}]}) => h('code', {title: query}, query)},
  ], roles);
}

function render(data) {
  const sessions = new Map(data.sessions.map(session => [session.pid, session]));
  const waits = new Map(data.waits.map(wait =>
    [wait.pid, {...wait, hasBlockers: wait.blockers != null, blockers: numbers(wait.blockers)}]));
  const open = data.sessions.filter(session => session.seconds != null);
  const queued = data.sessions.filter(session => session.isQueued);
  return [
    tiles([
      ['Waiting for a lock', count(waits.size)],
      ['Waiting for memory', count(queued.length)],
      ['Open transactions', count(open.length)],
      ['Idle in a transaction', count(open.filter(session => session.state !== 'active').length)],
      ['Oldest transaction', duration(open[0]?.seconds)],
      ['Sessions', count(sessions.size)],
    ]),
    card('Lock waits', null, waits.size === 0 ? empty('No session waits for a lock.') : waitTree(waits, sessions)),
    queued.length > 0 && card('Memory queue', 'Large statements wait until others end. Roles take turns.', queueTable(queued)),
    card('Open transactions', 'Oldest first, from all nodes', open.length === 0 ? empty('No transaction is open.') : table([
      {title: 'Session', cell: session => session.pid},
      {title: 'User', kind: 'name', cell: session => session.user},
      {title: 'Database', kind: 'name', cell: session => session.database},
      {title: 'State', cell: session => stateBadge(session, waits.has(session.pid))},
      {title: 'Age', kind: 'number', cell: session => duration(session.seconds)},
      {title: 'Current or last statement', kind: 'fill', cell: ({query}) => h('code', {title: query}, query)},
    ], open.slice(0, ROWS_MAX))),
  ];
}

export default {title: 'Transactions', load: () => get('transactions'), render};
