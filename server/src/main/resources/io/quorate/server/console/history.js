import {readsTooMuch} from './causes.js';
import {chart} from './chart.js';
import {h} from './dom.js';
import {
  badge, bytes, card, count, dateTime, decimal, empty, expander, fact, legend, meter, millis, nodeColor, nodeName, table,
} from './parts.js';
import {periodPage, zoom} from './period.js';

const MARKS = {failover: {label: 'failover', tone: 'bad'}, ddl: {label: 'schema change', tone: 'muted'}};
const WARNING = {label: 'warning', tone: 'warn'};
const EVENTS_MAX = 20;
const CHARTS = [
  {key: 'statements', title: 'Statements', note: 'per second', format: decimal},
  {key: 'statement_p99_ms', title: 'Statement latency', note: 'p99, logarithmic', format: millis, logarithmic: true},
  {key: 'errors', title: 'Failed statements', note: 'per second', format: decimal},
  {key: 'lock_wait_ms', title: 'Lock waits', note: 'time waited per second', format: millis},
  {key: 'commit_p99_ms', title: 'Commit latency', note: 'p99, with its lock waits', format: millis},
  {key: 'fsync_p99_ms', title: 'Disk sync', note: 'p99', format: millis},
  {key: 'conflicts', title: 'Write conflicts', note: 'per second', format: decimal},
  {key: 'round_trip_ms', title: 'Network', note: 'round trip to a majority', format: millis},
  {key: 'cpu_percent', title: 'CPU', note: 'of the process, in percent', format: count, topMin: 100},
  {key: 'cpu_wait_ms', title: 'Waiting for a processor', note: 'time per second, of all threads', format: millis, topMin: 100},
  {key: 'connections', title: 'Connections', format: decimal},
  {key: 'memory_bytes', title: 'Memory', note: 'of queries and transactions', format: bytes},
  {key: 'disk_free_bytes', title: 'Free disk', format: bytes},
  {key: 'disk_reads', title: 'Disk reads', note: 'of data files, per second', format: decimal},
  {key: 'disk_read_ms', title: 'Disk read time', note: 'mean', format: millis},
  {key: 'cache_hits', title: 'Block cache hits', note: 'per second', format: decimal},
  {key: 'compacted_bytes', title: 'Compactions', note: 'bytes written per second', format: bytes},
];
const expanded = expander();
const keyOf = row => JSON.stringify([row.user_name, row.database, row.queryid]);

function charts(period, metrics, marks) {
  const series = [...new Set(metrics.map(row => row.node))].sort((a, b) => a - b)
    .map(node => ({key: node, label: `Node ${node}`, tone: nodeColor(node)}));
  const steps = [...Map.groupBy(metrics, row => row.time)];
  const points = key => steps.map(([time, rows]) => ({time, ...Object.fromEntries(rows.map(row => [row.node, row[key]]))}));
  // A young cluster's history fills the width.
  const since = Math.max(period.since, metrics[0].time);
  const shared = {...period, since, marks: marks.filter(mark => mark.time >= since), onSelect: zoom};
  return [
    h('div.toolbar.note', 'Drag over a chart to narrow the period, also for Slow statements and Hot spots.',
      legend([...Object.values(MARKS), WARNING])),
    h('div.grid.charts', CHARTS.map(({key, title, note, format, ...options}) =>
      card(title, note, chart(points(key), series, format, {...shared, ...options})))),
  ];
}

function statementsTable(rows) {
  const runs = row => Math.max(1, row.calls);
  const detail = row => h('div.stack',
    h('div.facts',
      fact('User', row.user_name), fact('Database', row.database), fact('Errors', count(row.errors)), fact('Planning', millis(row.plan_ms)),
      fact('Round trips per call', decimal(row.round_trips / runs(row))), fact('Restarts', count(row.restarts))),
    h('pre', row.query),
    row.plan && h('pre.plan', row.plan));
  const keys = row => readsTooMuch(row.plan, row.keys_read / runs(row), row.rows / runs(row))
    ? badge('warn', `full scan of ${decimal(row.keys_read / runs(row))}`) : decimal(row.keys_read / runs(row));
  return table([
    {title: 'Statement', kind: 'fill', cell: row => expanded.button(keyOf(row), h('code', row.query))},
    {title: 'Calls', kind: 'number', cell: row => count(row.calls)},
    {title: 'Keys per call', kind: 'number', cell: keys},
    {title: 'Rows per call', kind: 'number', cell: row => decimal(row.rows / runs(row))},
    {title: 'Mean', kind: 'number', cell: row => millis(row.total_ms / runs(row))},
    {title: 'Lock waits', kind: 'number', cell: row => millis(row.lock_ms)},
    {title: 'Total time', kind: 'number', cell: row => [millis(row.total_ms), meter(row.total_ms / rows[0].total_ms || 0)]},
  ], rows, row => expanded.has(keyOf(row)) && detail(row));
}

function render({period, metrics, statements, events}) {
  const marks = events.filter(event => event.isWarning || event.kind in MARKS)
    .map(event => ({
      ...MARKS[event.kind] ?? WARNING, ...event, time: event.wallMillis / 1000, title: `${event.message} (recorded by node ${event.node})`,
    }));
  return [
    metrics.length > 0 && charts(period, metrics, marks),
    card('Statements of this period', 'Those that took the most time, with planning. Select one for its plan.',
      statements.length === 0 ? empty('No statement ran in this period.') : statementsTable(statements)),
    marks.length > 0 && card('Marked events', marks.length > EVENTS_MAX && `The latest ${EVENTS_MAX} of ${marks.length}`, table([
      {title: 'Time', cell: mark => dateTime(mark.time)},
      {title: 'Kind', cell: mark => badge(mark.tone, mark.label)},
      {title: 'Event', kind: 'wrap', cell: mark => mark.message},
      {title: 'Recorded by', cell: mark => nodeName(mark.node)},
    ], marks.slice(0, EVENTS_MAX))),
  ];
}

export default periodPage({title: 'History', route: 'history', render, actions: {toggle: expanded.toggle}});
