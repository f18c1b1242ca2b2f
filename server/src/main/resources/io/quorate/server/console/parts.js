// Formats and building blocks that the pages share.
import {h} from './dom.js';

const NONE = '–';
const whole = new Intl.NumberFormat('en', {maximumFractionDigits: 0});
const rounded = new Intl.NumberFormat('en', {maximumSignificantDigits: 3});
const calendar = new Intl.DateTimeFormat('en',
  {month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23'});

export const dateTime = seconds => calendar.format(1000 * seconds);
export const count = value => value == null ? NONE : whole.format(value);
export const decimal = value => value == null ? NONE : rounded.format(value);
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
export const sum = (items, of) => items.reduce((total, item) => total + (of(item) ?? 0), 0);
export const numbers = list => list ? list.split(',').map(Number) : [];

export function duration(seconds) {
  if (seconds == null) return NONE;
  if (seconds <= 0) return '0';
  const [size, unit] = [[3600, 'h'], [60, 'min'], [1, 's'], [1e-3, 'ms']].find(([from]) => seconds >= from) ?? [1e-6, 'µs'];
  return `${rounded.format(seconds / size)} ${unit}`;
}

export const millis = value => duration(value == null ? null : value / 1000);

export function bytes(value) {
  if (value == null) return NONE;
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${rounded.format(value / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

export const badge = (tone, text) => h(`span.badge.${tone}`, text);
export const empty = text => h('p.empty', text);
export const legend = items => h('span.row.legend', items.map(({label, tone}) => h('span', h(`span.dot.${tone}`), label)));
export const nodeColor = id => `node-${id % 7}`;
export const nodeName = id => h('span', h(`span.dot.${nodeColor(id)}`), `Node ${id}`);
export const fact = (label, value) => h('div', h('div.note', label), h('div.figure', value));
export const tiles = pairs => h('div.grid.tiles', pairs.map(([label, value]) => h('div.card', fact(label, value))));
export const meter = share => h('span.meter', h('span', {style: `width: ${Math.round(100 * share)}%`}));
export const card = (title, note, ...content) =>
  h('section.card', h('div.title', h('h2', title), h('div.note', note)), content);

export function nodeState(node, isStale) {
  if (isStale) return badge('muted', 'unknown');
  if (node.liveness.startsWith('drain')) return badge('warn', node.liveness);
  if (node.liveness !== 'live') return badge('bad', node.liveness);
  return node.state === 'active' ? badge('good', 'live') : badge('warn', node.state);
}

// A button that calls the page's actions[action](argument).
export const button = (selector, action, argument, attributes, ...content) =>
  h(selector, {'data-action': action, 'data-argument': argument, ...attributes}, content);

// A set of expanded rows, with the button and the action that toggle one.
export function expander() {
  const open = new Set();
  return {
    has: key => open.has(key),
    toggle: key => open.delete(key) || open.add(key),
    button: (key, ...content) => button('button.plain', 'toggle', key, {'aria-expanded': `${open.has(key)}`}, content),
  };
}

// Columns are {title, cell, kind, sorted}. `detail` gives what is shown below a row, if anything.
export function table(columns, rows, detail = () => null) {
  const styled = (tag, column) => column.kind ? `${tag}.${column.kind}` : tag;
  return h('div.scroll', h('table',
    h('thead', h('tr', columns.map(column =>
      h(styled('th', column), {scope: 'col', 'aria-sort': column.sorted && 'descending'}, column.title)))),
    h('tbody', rows.map(row => {
      const below = detail(row);
      return [
        h('tr', columns.map(column => h(styled('td', column), column.cell(row)))),
        below && h('tr.detail', h('td', {colspan: columns.length}, below)),
      ];
    }))));
}
