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
    {title: 'Key', kind: 'fill', cell: row => h('code', {title: row.key ?? HIDDEN_KEY}, row.key ?? `${row.table_name}/…`)},
    {title: 'Schema', cell: key => [key.schema_name, ' ', h('span.note', key.database)]},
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
    {title: 'Table or index', kind: 'fill', cell: row => row.index_name ? h('span.muted.nested', row.index_name) : h('span', tableName(row))},
    counter('Full scans', 'seq_scans'), counter('Rows scanned', 'seq_rows'), counter('Index scans', 'index_scans'),
    counter('Inserts', 'inserts'), counter('Updates', 'updates'), counter('Deletes', 'deletes'),
  ], rows);
}

function rangeName({table_name, key_range, first_key, last_key}) {
  if (first_key == null || last_key == null) return `${table_name}, range ${key_range}`;
  return first_key === last_key ? first_key : `${first_key} … ${last_key}`;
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
    rows.map(row => {
      const keys = rangeName(row);
      return [
        h('code', {title: `${keys} in ${row.database}.${row.schema_name}.${row.table_name}`}, keys),
        h('div.cells', times.map(time => cell(time, row.cells.get(time)))),
        h('span.note.number', count(row.requests)),
      ];
    }),
    h('div.toolbar.note', h('span', dateTime(first)),
      h('span.row', '0', h('span.scale'), `${decimal(most / step)} per second`), h('span', dateTime(until))));
}

function render({period, tables, keys, ranges}) {
  return [
    card('Most contended keys', 'Where transactions waited for each other, or conflicted',
      keys.length === 0 ? empty('No key was contended in this period.') : keysTable(keys)),
    card('Requests by key range', 'Estimated from samples, with the total of each range on the right',
      ranges.length === 0 ? empty('No request was sampled in this period.') : heatMap(period, ranges)),
    card('Load by table and index', 'Many full scans of a large table suggest a missing index',
      tables.length === 0 ? empty('No table was used in this period.') : tablesTable(tables)),
  ];
}

export default periodPage({title: 'Hot spots', route: 'hot-spots', render});
