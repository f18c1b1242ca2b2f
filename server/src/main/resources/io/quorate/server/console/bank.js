import {get, post} from './api.js';
import {chart, legend} from './chart.js';
import {h} from './dom.js';
import {badge, button, card, count, empty, nodeName, plural, table, tiles} from './parts.js';

const OUTAGES = {
  KILL: {verb: 'Kill', state: 'killed', hint: 'kill -9, then start it again'},
  PAUSE: {verb: 'Pause', state: 'paused', hint: 'Freeze the process for five seconds'},
  PARTITION: {verb: 'Partition', state: 'partitioned', hint: 'Cut it off from the other nodes for five seconds'},
};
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
    h('div.title', h('div.row', h('h2', nodeName(id)), state)),
    h('div.row', Object.entries(OUTAGES).map(([kind, {verb, hint}]) => button('button', 'disrupt', `${kind} ${id}`,
      {title: hint, 'aria-label': `${verb} node ${id}`, disabled: current != null || bank.isOver}, verb))));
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
      ? empty('Kill, pause or partition a node, and watch the total.')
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

export default {title: 'Bank', load: () => get('bank'), render, actions: {disrupt, finish: () => post('bank/finish')}};
