import {get} from './api.js';
import {h} from './dom.js';
import {badge, card, empty, nodeName, table} from './parts.js';

const time = new Intl.DateTimeFormat(undefined, {dateStyle: 'medium', timeStyle: 'medium'});

function render(events) {
  return [card('Events', 'The latest 500 from the nodes that answer, in your time zone.',
    events.length === 0 ? empty('Nothing has happened yet.') : table([
      {title: 'Time', cell: event => time.format(event.wallMillis)},
      {title: 'Kind', cell: event => badge(event.isWarning ? 'warn' : 'muted', event.kind)},
      {title: 'Event', kind: 'wrap', cell: event => h('span', event.message)},
      {title: 'Recorded by', cell: event => nodeName(event.node)},
    ], events))];
}

export default {title: 'Events', load: () => get('events'), render, isCheap: true};
