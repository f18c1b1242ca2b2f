// The period that the pages of stored history show. It is their argument in the address, and stays the same from page to page.
import {get} from './api.js';
import {h} from './dom.js';
import {button, dateTime, duration} from './parts.js';

const REFRESH_MILLIS = 5000;
const LENGTHS = [[600, '10 min'], [3600, '1 hour'], [21600, '6 hours'], [86400, '1 day'], [604800, '7 days'], [1209600, '14 days']];
const DEFAULT = 'seconds=600';

// `seconds`, and `until` unless it ends now.
let chosen = new URLSearchParams(DEFAULT);

function choose(period) {
  chosen = new URLSearchParams(period);
  history.pushState(null, '', `${location.hash.split('/')[0] || '#'}/${chosen}`);
}

export function zoom(since, until) {
  choose({seconds: Math.ceil(until - since), until: Math.ceil(until)});
  dispatchEvent(new Event('periodchange'));
}

function chooser({since, until, step}) {
  const endsNow = !chosen.has('until');
  return h('div.toolbar',
    h('div.choices', {role: 'group', 'aria-label': 'Period'}, LENGTHS.map(([seconds, label]) =>
      button('button', 'period', seconds, {'aria-pressed': `${endsNow && chosen.get('seconds') === `${seconds}`}`}, label))),
    h('span.note', `${dateTime(since)} to ${endsNow ? 'now' : dateTime(until)}, in steps of ${duration(step)}`));
}

// A page that loads the chosen period from a route, and shows the chooser above its content.
export const periodPage = ({title, route, render, actions}) => ({
  title,
  refreshMillis: REFRESH_MILLIS,
  argument: () => chosen,
  load: argument => {
    chosen = new URLSearchParams(argument || DEFAULT);
    return get(`${route}?${chosen}`);
  },
  render: data => [
    h('div.stack', chooser(data.period), data.warnings.map(warning => h('div.card.alert.warn', `Incomplete: ${warning}.`))),
    render(data),
  ],
  actions: {...actions, period: seconds => choose({seconds})},
});
