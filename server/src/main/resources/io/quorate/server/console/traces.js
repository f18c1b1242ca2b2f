// The list of traces, and one of them drawn by lanes.js, which index.html loads.
import {get} from './api.js';
import {h} from './dom.js';
import {button, card, count, dateTime, empty, expander, legend, millis, nodeName, plural, table} from './parts.js';

const KINDS = [
  {label: 'planning', tone: 'purple', names: ['prepare', 'plan']},
  {label: 'timestamps', tone: 'pink', names: ['timestamp']},
  {label: 'locks', tone: 'red', names: ['lock', 'lock wait', 'resolve lock', 'restart']},
  {label: 'reads', tone: 'blue', names: ['read']},
  {label: 'commit', tone: 'green', names: ['commit', 'prewrite', 'validate', 'write']},
  {label: 'replication', tone: 'teal', names: ['raft']},
  {label: 'disk', tone: 'amber', names: ['fsync']},
];
const expanded = expander();
const toneOf = span => KINDS.find(kind => kind.names.includes(span.name))?.tone ?? 'gray';
const endOf = span => span.start_ms + span.duration_ms;
const keyOf = (trace, span) => `${trace.trace_id} ${span.span_id}`;

// The key of the span that fills the drawing, if any.
let zoomed = null;

// Without an id in the address, the newest trace is shown.
async function load(wanted) {
  const traces = await get(`traces?trace=${encodeURIComponent(wanted ?? '')}`);
  const trace = traces.find(each => !wanted || each.trace_id === wanted);
  return {traces, trace, wanted, spans: trace ? await get(`spans?trace=${trace.trace_id}`) : []};
}

const textOf = span => span.name === 'statement' && span.detail ? span.detail : [span.name, span.detail].filter(Boolean).join(' ');

// A call that was served is drawn as two arrows between the caller's span and the callee's, and has no bar.
function barsAndArrows(spans) {
  const byId = new Map(spans.map(span => [span.span_id, span]));
  const exchanges = spans.map(serve => ({serve, call: byId.get(serve.parent_id)}))
    .filter(({serve, call}) => call?.name === 'call' && call.node !== serve.node);
  const calls = new Set(exchanges.map(({call}) => call));
  return {
    bars: spans.filter(span => !calls.has(span)),
    arrows: exchanges.flatMap(({serve, call}) => [
      {from: call.parent_id, to: serve.span_id, start: call.start_ms, end: serve.start_ms},
      {from: serve.span_id, to: call.parent_id, start: endOf(serve), end: endOf(call), isDashed: true},
    ]),
  };
}

function drawing(trace, spans, focus) {
  const nodes = new Set([trace.node, ...spans.map(span => span.node).sort((a, b) => a - b)]);
  const {bars, arrows} = barsAndArrows(spans);
  const margin = focus && Math.max(0.01, focus.duration_ms / 50);
  return drawLanes({
    title: 'The spans of the transaction, by node',
    lanes: [...nodes].map(node => ({id: `node ${node}`, label: `Node ${node}`, note: node === trace.node && 'gateway', color: node})),
    spans: bars.map(span => ({
      id: span.span_id, parent: span.parent_id, lane: `node ${span.node}`, start: span.start_ms, end: endOf(span),
      label: textOf(span), title: `${textOf(span)}: ${millis(span.duration_ms)}`, tone: toneOf(span), isCurrent: span === focus,
      attributes: {'data-action': 'zoom', 'data-argument': keyOf(trace, span)},
    })),
    arrows,
    formatTime: time => `${Number(time.toFixed(3))} ms`,
    ...focus && {start: focus.start_ms - margin, end: endOf(focus) + margin},
  });
}

function spansTable(trace, spans) {
  return table([
    {title: 'Span', cell: span => button('button.plain', 'zoom', keyOf(trace, span), {style: `margin-left: ${14 * span.depth}px`},
      h(`span.dot.tone-${toneOf(span)}`), span.name)},
    {title: 'Detail', kind: 'wrap', cell: span => h('code', span.detail)},
    {title: 'Node', cell: span => nodeName(span.node)},
    {title: 'Start', kind: 'number', cell: span => millis(span.start_ms)},
    {title: 'Duration', kind: 'number', cell: span => millis(span.duration_ms)},
  ], spans);
}

function traceCard(trace, spans) {
  const focus = spans.find(span => keyOf(trace, span) === zoomed);
  return card(`A transaction of ${millis(trace.duration_ms)} on ${plural(new Set(spans.map(span => span.node)).size, 'node')}`,
    legend(KINDS.map(({label, tone}) => ({label, tone: `tone-${tone}`}))),
    h('div.stack',
      h('div.scroll', drawing(trace, spans, focus)),
      h('div.toolbar.note',
        expanded.button('spans', `List its ${plural(spans.length, 'span')}`),
        trace.dropped_spans > 0 && h('span.warn', `${plural(trace.dropped_spans, 'more span')} did not fit into the trace.`),
        focus ? button('button', 'zoom', '', {}, 'Show the whole trace')
          : 'Solid arrows are requests, and dashed ones replies. Select a span to zoom in.'),
      expanded.has('spans') && spansTable(trace, spans)));
}

function render({traces, trace, wanted, spans}) {
  return [
    spans.length > 0 ? traceCard(trace, spans) : wanted && h('div.card.alert.warn', 'This trace is no longer kept, or belongs to another role.'),
    card('Recent traces', ['A session records its transactions after ', h('code', 'SET tracing = on')],
      traces.length === 0 ? empty('No transaction has been traced yet.') : table([
        {title: 'Started', cell: each => h('a', {href: `#traces/${each.trace_id}`, 'aria-current': each === trace && 'true'}, dateTime(each.time))},
        {title: 'First statement', kind: 'fill', cell: ({query}) => h('code', {title: query}, query)},
        {title: 'User', kind: 'name', cell: each => each.user_name},
        {title: 'Database', kind: 'name', cell: each => each.database_name},
        {title: 'Gateway', cell: each => nodeName(each.node)},
        {title: 'Spans', kind: 'number', cell: each => count(each.spans)},
        {title: 'Duration', kind: 'number', cell: each => millis(each.duration_ms)},
      ], traces)),
  ];
}

// Zooming also puts the trace into the address, so that a newer one does not replace it.
function zoom(key) {
  zoomed = key;
  scrollTo(0, 0);
  if (key) history.replaceState(null, '', `#traces/${key.split(' ')[0]}`);
}

export default {title: 'Traces', refreshMillis: 5000, load, render, actions: {toggle: expanded.toggle, zoom}};
