// A line chart of the last one to five minutes.
import {h} from './dom.js';

export const SECONDS_MAX = 300;

// Points are {time, ...}, a second apart and oldest first. Series are {key, label, tone, filled}; a null value is a
// gap. Bands are {from, to} in the points' time. A logarithmic axis runs over whole decades.
export function chart(points, series, format, {bands = [], topMin = 2, logarithmic = false} = {}) {
  const end = points.at(-1)?.time ?? 0;
  const span = Math.min(SECONDS_MAX, Math.max(60, Math.ceil((end - (points[0]?.time ?? 0)) / 20) * 20));
  const shown = points.filter(point => point.time >= end - span);
  const values = shown.flatMap(point => series.map(({key}) => point[key] ?? 0));
  const {ticks, share} = (logarithmic ? logarithmicAxis : linearAxis)(values, topMin);
  const x = time => Math.max(0, 100 * (1 - (end - time) / span));
  const y = value => 100 * (1 - share(value));

  const lines = series.map(({key, tone, filled}) => {
    const runs = unbroken(shown, key).map(run => run.map(point => [x(point.time), y(point[key])]));
    const through = run => run.map(pair => pair.map(value => value.toFixed(2)).join(' ')).join('L');
    return [
      filled && h(`path.area.${tone}`, {d: runs.map(run => `M${through(run)}V100H${run[0][0]}Z`).join('')}),
      h(`path.${tone}`, {d: runs.map(run => `M${through(run)}h0`).join('')}),
    ];
  });
  const ago = seconds => seconds % 60 ? `${seconds} s ago` : `${seconds / 60} min ago`;
  return h('div.chart',
    h('div.y', ticks.map(value => h('span', format(value)))),
    h('svg', {viewBox: '0 0 100 100', preserveAspectRatio: 'none', role: 'img',
      'aria-label': `Chart of ${series.map(each => each.label).join(' and ')}`},
      h('path.rule', {d: ticks.map(value => `M0 ${y(value).toFixed(2)}H100`).join('')}),
      bands.map(({from, to}) =>
        h('rect', {x: x(from), width: Math.max(0, x(Math.min(to, end)) - x(from)), height: 100})),
      lines),
    h('div.x', h('span', ago(span)), h('span', ago(span / 2)), h('span', 'now')));
}

export const legend = series => h('span.row', series.map(({label, tone}) => h('span', h(`span.dot.${tone}`), label)));

function unbroken(points, key) {
  const runs = [];
  let previous = -Infinity;
  for (const point of points.filter(each => each[key] != null)) {
    if (point.time - previous > 1) runs.push([]);
    runs.at(-1).push(point);
    previous = point.time;
  }
  return runs;
}

// An axis is {ticks, share}: evenly spaced labels from the top, and the height of a value from 0 to 1.
function linearAxis(values, topMin) {
  const top = roundUp(Math.max(topMin, ...values));
  return {ticks: [top, top / 2, 0], share: value => value / top};
}

function logarithmicAxis(values, topMin) {
  const high = Math.ceil(Math.log10(Math.max(topMin, ...values)));
  const low = Math.min(high - 2, ...values.filter(value => value > 0).map(value => Math.floor(Math.log10(value))));
  return {
    ticks: Array.from({length: high - low + 1}, (_, i) => Number(`1e${high - i}`)),
    share: value => Math.max(0, (Math.log10(value) - low) / (high - low)),
  };
}

function roundUp(value) {
  const decade = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 4, 6, 8, 10].map(step => step * decade).find(top => top >= value) ?? value;
}
