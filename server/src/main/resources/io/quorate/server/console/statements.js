import {get} from './api.js';
import {h} from './dom.js';
import {button, card, count, decimal, empty, expander, fact, meter, millis, table} from './parts.js';

const expanded = expander();
let order = 'total';
let search = '';

const keyOf = row => JSON.stringify([row.user, row.database, row.id]);

const sortable = (key, title, cell) =>
  ({title: button('button.plain', 'sort', key, {}, title), kind: 'number', sorted: key === order, cell});

function detail(row) {
  return h('div.stack',
    h('div.facts',
      fact('User', row.user), fact('Database', row.database ?? '–'),
      fact('Fastest', millis(row.min)), fact('Rows per call', decimal(row.calls ? row.rows / row.calls : null)),
      fact('Keys read', count(row.keys_read)), fact('Round trips', count(row.round_trips)), fact('Lock waits', millis(row.lock_time)),
      fact('Times planned', count(row.plans)), fact('Mean planning', millis(row.planning)),
      fact('Query id', row.id)),
    h('pre', row.query),
    row.plan && [h('h2', 'Recent plan'), h('pre.plan', row.plan)]);
}

function statement(row) {
  return row.id == null
    ? h('span.muted', `A statement of ${row.user}; it takes pg_read_all_stats to see it`)
    : expanded.button(keyOf(row), h('code', row.query));
}

function render(rows) {
  return [card('Statements', 'The top 100 of pg_stat_statements, from all nodes. Select one for its plan.',
    h('input', {type: 'search', 'data-input': 'search', value: search, maxlength: 200,
      placeholder: 'Search the text of all statements', 'aria-label': 'Search statements'}),
    rows.length === 0 ? empty(search ? 'No statement contains this text.' : 'No statement has run yet.') : table([
      {title: 'Statement', kind: 'fill', cell: statement},
      sortable('calls', 'Calls', row => count(row.calls)),
      sortable('errors', 'Errors', row => h(row.errors ? 'span.bad' : 'span.muted', count(row.errors))),
      sortable('rows', 'Rows', row => count(row.rows)),
      sortable('mean', 'Mean', row => millis(row.mean)),
      sortable('max', 'Slowest', row => millis(row.max)),
      sortable('total', 'Total time', row => [millis(row.total), meter(row.share ?? 0)]),
    ], rows, row => row.id != null && expanded.has(keyOf(row)) && detail(row)))];
}

export default {
  title: 'Statements',
  load: () => get(`statements?order=${order}&search=${encodeURIComponent(search.toWellFormed())}`),
  render,
  actions: {toggle: expanded.toggle, sort: key => { order = key; }, search: text => { search = text; }},
};
