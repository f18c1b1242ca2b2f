import {causeOf, lockName, PARTS} from './causes.js';
import {h} from './dom.js';
import {badge, card, count, dateTime, empty, expander, fact, legend, millis, nodeName, sum, table} from './parts.js';
import {periodPage} from './period.js';

const ROWS_MAX = 50;
const expanded = expander();

const breakdown = run => h('span.breakdown', PARTS.filter(({key}) => run[key] > 0).map(({key, label, tone}) =>
  h(`span.${tone}`, {style: `width: ${100 * run[key] / run.duration_ms}%`, title: `${label}: ${millis(run[key])}`})));

function longestWait(run) {
  return [
    h('h2', `The longest wait, for ${lockName(run)}`),
    h('div.facts',
      fact('Waited', millis(run.wait_ms)), fact('Others that waited already', count(run.queue_length)),
      fact("Holder's session", run.holder_pid ?? '–'), fact("Holder's user", run.holder_user ?? '–'),
      fact("Holder's transaction", millis(run.holder_ms))),
    run.holder_query && [h('div.note', "Holder's statements"), h('pre', run.holder_query)],
  ];
}

function detail(run) {
  return h('div.stack',
    h('div.facts',
      fact('Gateway', nodeName(run.node)), fact('Session', run.pid), fact('User', run.user_name),
      fact('Database', run.database_name), fact('Application', run.application_name || '–'), fact('Stage', run.stage),
      fact('Keys read', count(run.keys_read)), fact('Rows', count(run.rows)), fact('Round trips', count(run.round_trips)),
      fact('Restarts', [count(run.restarts), run.restart_reason && `: ${run.restart_reason}`])),
    legend(PARTS.filter(({key}) => run[key] > 0).map(({key, label, tone}) => ({tone, label: `${label} ${millis(run[key])}`}))),
    h('pre', run.query),
    run.plan && h('pre.plan', run.plan),
    run.kind && longestWait(run),
    run.trace_id && h('a', {href: `#traces/${run.trace_id}`}, 'Open its trace'));
}

function runsTable(runs, ...columns) {
  return table([
    {title: 'Likely cause', cell: run => badge(run.cause.tone, run.cause.name)},
    {title: 'Statement', kind: 'fill', cell: run => [
      expanded.button(run.id, h('code', run.query)),
      h('p.note.evidence', run.sqlstate && h('span.bad', `Failed with ${run.sqlstate} ${run.error ?? ''}. `), run.cause.evidence),
    ]},
    ...columns,
    {title: 'Started', cell: run => dateTime(run.time)},
    {title: 'Duration', kind: 'number', cell: run => [millis(run.duration_ms), breakdown(run)]},
  ], runs, run => expanded.has(run.id) && detail(run));
}

// The slowest run of each statement and cause, so that a frequent problem does not hide a rare one.
function slowestByCause(runs) {
  const groups = Map.groupBy(runs.toSorted((a, b) => b.duration_ms - a.duration_ms),
    run => JSON.stringify([run.user_name, run.database_name, run.query, run.sqlstate, run.cause.name]));
  return [...groups].slice(0, ROWS_MAX).map(([id, own]) => ({...own[0], id, runs: sum(own, run => run.runs)}));
}

function render({slowest, latest, errors}) {
  const all = [...slowest, ...latest];
  const explained = runs => runs.map(run => ({...run, cause: causeOf(run, all)}));
  return [
    card('The slowest run of each statement and cause', legend(PARTS), slowest.length === 0
      ? empty('No statement failed or took longer than slow_statement_threshold in this period.')
      : runsTable(slowestByCause(explained(slowest)), {title: 'Runs', kind: 'number', cell: run => count(run.runs)})),
    card('Errors by SQLSTATE', null, errors.length === 0 ? empty('No statement failed in this period.') : table([
      {title: 'SQLSTATE', cell: error => badge('bad', error.sqlstate)},
      {title: 'Condition', cell: error => error.error},
      {title: 'Statement', kind: 'fill', cell: ({query}) => h('code', {title: query}, query)},
      {title: 'User', kind: 'name', cell: error => error.user_name},
      {title: 'Times', kind: 'number', cell: error => count(error.runs)},
    ], errors)),
    latest.length > 0 && card('The latest slow or failed runs', 'Newest first', runsTable(explained(latest))),
  ];
}

export default periodPage({title: 'Slow statements', route: 'slow-statements', render, actions: {toggle: expanded.toggle}});
