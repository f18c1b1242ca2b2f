// The period that the pages of stored history show. It stays the same from page to page.
import {get} from './api.js';
import {h} from './dom.js';
import {button, dateTime, duration} from './parts.js';

const REFRESH_MILLIS = 5000;
const LENGTHS = [[600, '10 min'], [3600, '1 hour'], [21600, '6 hours'], [86400, '1 day'], [604800, '7 days'], [1209600, '14 days']];

// Without `until`, it ends now.
let chosen = {seconds: 600};

export function zoom(since, until) {
  chosen = {seconds: Math.ceil(until - since), until: Math.ceil(until)};
  dispatchEvent(new Event('periodchange'));
}

function chooser({since, until, step}) {
  return h('div.toolbar',
    h('div.choices', {role: 'group', 'aria-label': 'Period'}, LENGTHS.map(([seconds, label]) =>
      button('button', 'period', seconds, {'aria-pressed': `${chosen.until == null && chosen.seconds === seconds}`}, label))),
    h('span.note', `${dateTime(since)} to ${chosen.until == null ? 'now' : dateTime(until)}, in steps of ${duration(step)}`));
}

// A page that loads the chosen period from a route, and shows the chooser above its content.
export const periodPage = ({title, route, render, actions}) => ({
  title,
  refreshMillis: REFRESH_MILLIS,
  load: () => get(`${route}?${new URLSearchParams(chosen)}`),
  render: data => [
    h('div.stack', chooser(data.period), data.warnings.map(warning => h('div.card.alert.warn', `Incomplete: ${warning}.`))),
    render(data),
  ],
  actions: {...actions, period: seconds => { chosen = {seconds: Number(seconds)}; }},
});
