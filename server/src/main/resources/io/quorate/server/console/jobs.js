import {get, post} from './api.js';
import {h} from './dom.js';
import {badge, button, card, duration, empty, meter, nodeName, table} from './parts.js';

const TONES = {running: 'good', canceling: 'warn', succeeded: 'good', failed: 'bad', canceled: 'muted'};
const time = new Intl.DateTimeFormat(undefined, {dateStyle: 'medium', timeStyle: 'medium'});
const isRunning = job => job.status === 'running' || job.status === 'canceling';

const COLUMNS = [
  {title: 'Job', cell: job => job.id},
  {title: 'Kind', cell: job => job.kind},
  {title: 'Description', kind: 'name', cell: job => h('span', job.description)},
  {title: 'Database', kind: 'name', cell: job => job.database},
  {title: 'User', kind: 'name', cell: job => job.user},
  {title: 'Coordinator', cell: job => nodeName(job.coordinator)},
  {title: 'Status', cell: job => badge(TONES[job.status], job.status)},
  {title: 'Duration', kind: 'number', cell: job => duration(job.seconds)},
];

function render(jobs) {
  const running = jobs.filter(isRunning);
  const ended = jobs.filter(job => !isRunning(job));
  return [
    card('Running jobs', 'From the nodes that answer',
      running.length === 0 ? empty('No job is running.') : table([
        ...COLUMNS,
        {title: 'Progress', kind: 'number', cell: ({percent}) => percent != null && [`${percent} %`, meter(percent / 100)]},
        {title: 'Time left', kind: 'number', cell: job => duration(job.secondsLeft)},
        {title: 'Action', cell: job => job.status === 'running' && button('button', 'cancel', job.id, {}, 'Cancel')},
      ], running, job => job.phase && h('span.note', job.phase, job.nodes && ` on nodes ${job.nodes}`,
        job.phase.startsWith('waiting for the open transactions') && ['. ', h('a', {href: '#transactions'}, 'Show them')]))),
    card('Recent jobs', 'From the nodes that answer, since their start',
      ended.length === 0 ? empty('No job has ended yet.') : table([
        ...COLUMNS,
        {title: 'Ended', cell: job => job.ended && time.format(1000 * job.ended)},
      ], ended, job => job.error && h('code', job.error))),
  ];
}

const actions = {cancel: id => confirm(`Cancel job ${id}?`) && post('cancel-job', {id})};

export default {title: 'Jobs', load: () => get('jobs'), render, actions};
