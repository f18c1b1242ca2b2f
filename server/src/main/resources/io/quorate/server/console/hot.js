import {h} from './dom.js';
import {badge, card, count, dateTime, decimal, empty, meter, millis, table} from './parts.js';
import {periodPage} from './period.js';

const HOT_WAITS_MIN = 20;
const LONG_WAIT_MILLIS = 500;
const HEAT_MAP_STEPS_MIN = 12;
const HIDDEN_KEY = 'You may not read this key.';

const tableName = row => [
  row.schema_name === 'public' ? row.table_name : [row.schema_name, row.table_name].filter(Boolean).join('.'),
  ' ', h('span.note', row.database),
];

function keysTable(keys) {
  const longest = Math.max(1, ...keys.map(key => key.wait_ms));
  const pattern = key => h('span',
    key.waits + key.conflicts >= HOT_WAITS_MIN && badge('bad', 'hot row: many transactions want it'), ' ',
    key.waits < HOT_WAITS_MIN && key.longest_wait_ms >= LONG_WAIT_MILLIS && badge('warn', 'lock held for long'));
  return table([
    {title: 'Key', kind: 'wrap', cell: row => h('code', {title: row.key == null && HIDDEN_KEY}, row.key ?? `${row.table_name}/…`)},
    {title: 'Schema', kind: 'name', cell: key => [key.schema_name, ' ', h('span.note', key.database)]},
    {title: 'Pattern', cell: pattern},
    {title: 'Waits', kind: 'number', cell: key => count(key.waits)},
    {title: 'Conflicts', kind: 'number', cell: key => count(key.conflicts)},
    {title: 'Longest wait', kind: 'number', cell: key => millis(key.longest_wait_ms)},
    {title: 'Total wait', kind: 'number', cell: key => [millis(key.wait_ms), meter(key.wait_ms / longest)]},
  ], keys);
}

function tablesTable(rows) {
  const counter = (title, key) => {
    const most = Math.max(1, ...rows.map(row => row[key]));
    return {title, kind: 'number', cell: row => row[key] > 0 && [count(row[key]), meter(row[key] / most)]};
  };
  return table([
    {title: 'Table or index', kind: 'wrap', cell: row => row.index_name ? h('span.muted.nested', row.index_name) : h('span', tableName(row))},
    counter('Full scans', 'seq_scans'), counter('Rows scanned, estimated', 'seq_rows'), counter('Index scans', 'index_scans'),
    counter('Inserts', 'inserts'), counter('Updates', 'updates'), counter('Deletes', 'deletes'),
  ], rows);
}

function rangeName({table_name, key_range, first_key, last_key}) {
  if (first_key == null || last_key == null) return `${table_name}, range ${key_range}`;
  return first_key === last_key ? first_key : `${first_key} … ${last_key}`;
}

// Both keys usually begin with one table and index. That part is shown once, and is shortened before the values are.
function rangeLabel(range) {
  const {table_name, first_key, last_key} = range;
  const name = rangeName(range);
  const valuesAt = first_key?.indexOf('/', table_name.length) ?? -1;
  const head = valuesAt < 0 ? first_key ?? table_name : first_key.slice(0, valuesAt);
  const isShared = first_key != null && first_key !== last_key && last_key?.startsWith(`${head}/`);
  const text = isShared ? `${first_key} … ${last_key.slice(head.length + 1)}` : name;
  const length = text.startsWith(head) ? head.length : 0;
  return h('code', {title: `${name} in ${range.database}.${range.schema_name}.${table_name}`},
    h('span', text.slice(0, length)), h('span', text.slice(length)));
}

// A row for each range of keys, and a column for each step since the first request.
function heatMap({since, until, step}, ranges) {
  const rows = ranges.toSorted((a, b) => a.key_range - b.key_range)
    .map(range => ({...range, cells: new Map(range.cells.split(',').map(cell => cell.split(':').map(Number)))}));
  const first = Math.max(since, Math.min(until - HEAT_MAP_STEPS_MIN * step, ...rows.flatMap(row => [...row.cells.keys()])));
  const times = Array.from({length: (until - first) / step}, (_, i) => first + i * step);
  const most = Math.max(1, ...rows.flatMap(row => [...row.cells.values()]));
  const cell = (time, requests) => h('span', requests > 0 && {
    style: `--heat: ${Math.round(100 * Math.sqrt(requests / most))}%`,
    title: `${dateTime(time)}: ${decimal(requests / step)} requests per second`,
  });
  return h('div.heat',
    rows.map(row => [
      rangeLabel(row),
      h('div.cells', times.map(time => cell(time, row.cells.get(time)))),
      h('span.note.number', count(row.requests)),
    ]),
    h('div.toolbar.note', h('span', dateTime(first)),
      h('span.row', '0', h('span.scale'), `${decimal(most / step)} per second`), h('span', dateTime(until))));
}

function render({period, tables, keys, ranges}) {
  return [
    card('Most contended keys', 'Where transactions waited for each other, or conflicted',
      keys.length === 0 ? empty('No key was contended in this period.') : keysTable(keys)),
    card('Requests by key range', 'Estimated from samples, with the total of each range on the right',
      ranges.length === 0 ? empty('No request was sampled in this period.') : heatMap(period, ranges)),
    card('Load by table and index', 'Many full scans of a large table suggest a missing index. Rows are estimated from the last ANALYZE',
      tables.length === 0 ? empty('No table was used in this period.') : tablesTable(tables)),
  ];
}

export default periodPage({title: 'Hot spots', route: 'hot-spots', render});
