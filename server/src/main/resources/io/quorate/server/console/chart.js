// Line charts over time, drawn by uPlot, which index.html loads.
import {h, patch} from './dom.js';
import {dateTime} from './parts.js';

const HEIGHT = 170;
const DAY_SECONDS = 86400;
const TICK_SECONDS = [
  ...[1, 60].flatMap(unit => [1, 2, 5, 10, 15, 30].map(count => count * unit)),
  ...[1, 2, 3, 6, 12, 24, 48, 96, 168].map(hours => hours * 3600),
];
const DRAG_PIXELS_MIN = 5;
const dark = matchMedia('(prefers-color-scheme: dark)');

// Points are {time, ...}, oldest first, in seconds. Series are {key, label, tone, filled}. The options are:
//
//   since, until  the times at the edges
//   step          the seconds between points; a missing point or a null value is a gap
//   isElapsed     whether times count from the start of a run and not from 1970
//   topMin        the least top of the value axis
//   logarithmic   whether that axis is
//   bands         [{from, to}] to shade
//   marks         [{time, tone, title}]
//   onSelect      called with the times between which the user has dragged
export function chart(points, series, format, options) {
  return Object.assign(h('time-chart'), {model: {points, series, format, step: 1, topMin: 2, bands: [], marks: [], ...options}});
}

// Keeps its plot when the page is refreshed, so that the cursor, a drag and hidden series stay.
customElements.define('time-chart', class extends HTMLElement {
  #model;
  #plot;
  #layout;
  #overlay = h('div');
  #resizes = new ResizeObserver(() => this.#plot?.setSize({width: this.clientWidth, height: HEIGHT}));

  get model() {
    return this.#model;
  }

  set model(model) {
    this.#model = model;
    if (this.isConnected) this.#draw();
  }

  connectedCallback() {
    this.#draw();
    this.#resizes.observe(this);
  }

  disconnectedCallback() {
    this.#resizes.disconnect();
    this.#plot?.destroy();
    this.#plot = this.#layout = null;
  }

  #draw() {
    const {series, logarithmic, isElapsed, onSelect} = this.#model;
    const layout = JSON.stringify([series, logarithmic, isElapsed, onSelect != null, dark.matches]);
    if (layout === this.#layout) {
      this.#plot.setData(columns(this.#model));
    } else {
      this.#layout = layout;
      this.#plot?.destroy();
      this.#plot = new uPlot(this.#options(), columns(this.#model), this);
      this.#plot.over.append(this.#overlay);
      Object.assign(this.#plot.ctx.canvas, {role: 'img', ariaLabel: `Chart of ${series.map(each => each.label).join(', ')}`});
    }
    patch(this.#overlay, annotations(this.#model));
  }

  #options() {
    const {series, logarithmic, isElapsed, onSelect} = this.#model;
    const format = value => value == null ? '' : this.#model.format(value);
    const elapsed = seconds => `${seconds} s`;
    const axis = {stroke: color('muted'), font: '11px Inter, system-ui, sans-serif', ticks: {show: false}};
    return {
      width: this.clientWidth,
      height: HEIGHT,
      padding: [12, 26, 0, 0],
      cursor: {y: false, drag: {x: onSelect != null, setScale: false}},
      legend: {markers: {width: 0, fill: (_, index) => color(series[index - 1].tone)}},
      scales: {
        x: {time: !isElapsed, range: () => [this.#model.since, this.#model.until]},
        y: {distr: logarithmic ? 3 : 1, range: () => valueRange(this.#model)},
      },
      axes: [
        {...axis, size: 24, space: 60, incrs: TICK_SECONDS, grid: {show: false},
          values: (_plot, times, _axis, _space, step) => times.map(time => isElapsed ? elapsed(time) : tick(time, step))},
        {...axis, size: 62, grid: {stroke: color('muted', 0.18), width: 1}, values: (_, values) => axisLabels(values, format),
          ...logarithmic && {splits: (_plot, _axis, low, high) => decades(low, high), filter: (_, values) => values}},
      ],
      series: [
        {value: (_, time) => time == null ? '' : isElapsed ? elapsed(time) : dateTime(time)},
        ...series.map(({label, tone, filled}) => ({
          label, width: 1.75, stroke: color(tone), fill: filled ? color(tone, 0.1) : null, value: (_, value) => format(value),
          points: {show: false, size: 5, fill: color(tone), filter: isolatedPoints},
        })),
      ],
      hooks: {setSelect: [plot => this.#select(plot)]},
    };
  }

  #select(plot) {
    const {left, width} = plot.select;
    plot.setSelect({width: 0, height: 0}, false);
    if (width >= DRAG_PIXELS_MIN) this.#model.onSelect?.(plot.posToVal(left, 'x'), plot.posToVal(left + width, 'x'));
  }
});

// The times, and then the values of each series.
function columns({points, series, step, since, logarithmic}) {
  const all = points.flatMap((point, i) => points[i + 1]?.time > point.time + step ? [point, {time: point.time + step}] : point);
  if (all.length === 0) all.push({time: since});
  const drawable = value => value == null || (logarithmic && value <= 0) ? null : value;
  return [all.map(point => point.time), ...series.map(({key}) => all.map(point => drawable(point[key])))];
}

// A point between two gaps has no line, so it gets a dot.
function isolatedPoints(plot, index) {
  const values = plot.data[index];
  return [...values.keys()].filter(i => values[i] != null && values[i - 1] == null && values[i + 1] == null);
}

function valueRange({points, series, topMin, logarithmic}) {
  const values = points.flatMap(point => series.map(({key}) => point[key])).filter(value => value > 0);
  const top = Math.max(topMin, ...values);
  if (!logarithmic) return [0, 1.05 * top];
  const high = Math.ceil(Math.log10(top));
  return [10 ** Math.min(high - 2, Math.floor(Math.log10(Math.min(...values)))), 10 ** high];
}

// A format that rounds to whole numbers would mislabel the ticks between those, so they get no label.
const axisLabels = (values, format) =>
  values.map(value => !Number.isInteger(value) && format(value) === format(Math.round(value)) ? '' : format(value));

const decades = (low, high) => Array.from({length: Math.round(Math.log10(high / low)) + 1}, (_, i) => low * 10 ** i);

function tick(time, step) {
  const date = new Date(1000 * time);
  const isDay = step >= DAY_SECONDS || date.getHours() + date.getMinutes() + date.getSeconds() === 0;
  return date.toLocaleString('en', isDay
    ? {month: 'short', day: 'numeric'} : {timeStyle: step < 60 ? 'medium' : 'short', hourCycle: 'h23'});
}

function annotations({since, until, bands, marks}) {
  const percent = time => 100 * Math.min(1, Math.max(0, (time - since) / (until - since)));
  return [
    bands.map(({from, to}) => h('div.chart-band', {style: `left: ${percent(from)}%; right: ${100 - percent(to)}%`})),
    marks.map(({time, tone, title}) => h(`div.chart-mark.${tone}`, {style: `left: ${percent(time)}%`, title})),
  ];
}

// A canvas knows no style sheets, so the color of a class is read from an element.
function color(tone, opacity = 1) {
  const sample = document.body.appendChild(h(`span.${tone}`));
  const rgb = getComputedStyle(sample).color;
  sample.remove();
  return rgb.replace(')', `, ${opacity})`);
}
