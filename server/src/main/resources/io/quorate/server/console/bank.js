import {get, post} from './api.js';
import {chart, legend} from './chart.js';
import {h} from './dom.js';
import {badge, button, card, count, empty, nodeName, plural, table, tiles} from './parts.js';

const CLEAN = {
  KILL: {verb: 'Kill', state: 'killed', hint: 'kill -9, then start it again'},
  PAUSE: {verb: 'Pause', state: 'paused', hint: 'Freeze the process for five seconds'},
  PARTITION: {verb: 'Partition', state: 'partitioned', hint: 'Cut it off from the other nodes for five seconds'},
};
const GRAY = {
  SLOW_DISK: {verb: 'Slow disk', state: 'slow disk', hint: 'Add 700 ms to each sync for 20 seconds'},
  STALLED_DISK: {verb: 'Stalled disk', state: 'stalled disk', hint: 'Block its syncs until it ends itself, then start it again'},
  SLOW_NODE: {verb: 'Slow CPU', state: 'slow node', hint: 'Stop it for 500 ms and run it for 50 ms, in turns, for 20 seconds'},
  SLOW_LINK: {verb: 'Slow links', state: 'slow links', hint: 'Delay its links by 200 ms each way for 20 seconds'},
  ONE_WAY_PARTITION: {verb: 'One-way cut', state: 'cut one way', hint: 'Drop all that it sends to other nodes for 20 seconds'},
  PARTIAL_PARTITION: {verb: 'Partial cut', state: 'partly cut', hint: 'Cut its link to the next node for 20 seconds'},
};
const OUTAGES = {...CLEAN, ...GRAY};
const TRANSFERS = [{key: 'transfers', label: 'transfers', tone: 'accent', filled: true}];
const TOTAL = [{key: 'total', label: 'audited total', tone: 'good'}];

function banner(bank) {
  const isRight = bank.wrongTotals === 0;
  const audits = isRight
    ? `All ${plural(bank.audits, 'audit')} found the opening total of ${count(bank.openingTotal)}.`
    : `${count(bank.wrongTotals)} of ${plural(bank.audits, 'audit')} did not find the opening total of ${count(bank.openingTotal)}.`;
  return h(`section.card.banner.${isRight ? 'good' : 'bad'}`,
    h('div', h('h1', `The ${plural(bank.accounts, 'account')} hold ${count(bank.total)}`),
      h('p', audits, bank.isOver && ' The run is over; the terminal shows the verdict.')),
    button('button', 'finish', '', {disabled: bank.isOver}, 'Finish and check the books'));
}

function nodeCard(bank, id) {
  const current = bank.outages.find(outage => outage.recovered == null);
  const state = current?.node !== id ? badge('good', 'running')
    : current.ended == null ? badge('bad', OUTAGES[current.kind].state) : badge('warn', 'catching up');
  return h('section.card',
    h('div.title', h('div.row', h('h2', nodeName(id)), state),
      button('button', 'repair', `${id}`,
        {'aria-label': `Repair node ${id}`, disabled: current?.node !== id || current.ended != null}, 'Repair now')),
    h('div.row', Object.entries(OUTAGES).map(([kind, {verb, hint}]) => button('button', 'disrupt', `${kind} ${id}`,
      {title: hint, 'aria-label': `${verb} ${kind in GRAY ? 'on ' : ''}node ${id}`, disabled: current != null || bank.isOver}, verb))));
}

function render(bank) {
  const bands = bank.outages.map(outage => ({from: outage.began, to: outage.recovered ?? Infinity}));
  const during = outage => bank.samples.filter(({time}) => time > outage.began && time <= (outage.recovered ?? Infinity));
  const seconds = value => value == null ? '–' : `${value.toFixed(1)} s`;
  return [
    banner(bank),
    h('div.grid.medium', Array.from({length: bank.nodes}, (_, index) => nodeCard(bank, index + 1))),
    h('div.grid.wide',
      card('Transfers per second', legend([...TRANSFERS, {label: 'outage', tone: 'warn'}]),
        chart(bank.samples, TRANSFERS, count, {bands})),
      card('Total of all accounts', legend(TOTAL),
        chart(bank.samples, TOTAL, count, {bands, topMin: 1.2 * bank.openingTotal}))),
    tiles([
      ['Transfers', count(bank.transfers)],
      ['Retries', count(bank.retries)],
      ['Lost connections', count(bank.connectionFailures)],
      ['Unknown outcomes', count(bank.unknownOutcomes)],
    ]),
    card('Outages', 'One at a time: each node recovers by itself', bank.outages.length === 0
      ? empty('Kill, pause, slow or partition a node, and watch the total.')
      : table([
        {title: 'At', cell: outage => seconds(outage.began)},
        {title: 'Node', cell: outage => nodeName(outage.node)},
        {title: 'Outage', cell: outage => OUTAGES[outage.kind].state},
        {title: 'Caught up after', kind: 'number', cell: outage => seconds(outage.recovered && outage.recovered - outage.began)},
        {title: 'Transfers meanwhile', kind: 'number',
          cell: outage => count(during(outage).reduce((total, sample) => total + sample.transfers, 0))},
      ], bank.outages.toReversed())),
  ];
}

function disrupt(argument) {
  const [kind, node] = argument.split(' ');
  return post('bank/outage', {kind, node});
}

const actions = {disrupt, repair: () => post('bank/repair'), finish: () => post('bank/finish')};

export default {title: 'Bank', load: () => get('bank'), render, actions};
