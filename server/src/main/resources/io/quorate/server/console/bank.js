import {ApiError, get, post} from './api.js';
import {chart} from './chart.js';
import {h} from './dom.js';
import {badge, button, card, count, empty, nodeColor, nodeName, plural, table, tiles} from './parts.js';

const CLEAN = {
  KILL: {verb: 'Kill', state: 'killed', hint: 'kill -9, and start it again after 20 seconds'},
  PAUSE: {verb: 'Pause', state: 'paused', hint: 'Freeze the process for 20 seconds'},
  PARTITION: {verb: 'Partition', state: 'partitioned', hint: 'Cut it off from the other nodes for 20 seconds'},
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

// The overview of a node that is up. It is slow while other nodes are silent, so the page does not wait for it.
let cluster = null;
let isAsking = false;

async function refreshCluster() {
  if (isAsking) return;
  isAsking = true;
  try {
    cluster = await get('overview');
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    cluster = null;
  } finally {
    isAsking = false;
  }
}

function load() {
  refreshCluster();
  return get('bank');
}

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

function availability(bank, isLive) {
  if (!isLive) return h('p.muted', "The cluster's health is unknown.");
  const down = bank.outages.filter(outage => outage.ended == null && outage.kind in CLEAN).length;
  if (down >= bank.outagesMax) {
    return h('p.bad', h('strong', 'The majority is lost. '),
      `With ${down} of ${plural(bank.nodes, 'node')} out, nothing commits and no money is lost. Repair a node, and transfers resume.`);
  }
  return h('p.muted', cluster ? [h('strong', `${cluster.health.headline}. `), cluster.health.details[0]] : 'Asking the nodes…');
}

// A dot for each replica, filled if it leads.
function leadership(id) {
  const {leaders, replicas} = cluster?.nodes.find(node => node.id === id) ?? {};
  if (leaders == null) return h('p.leaders.muted', cluster ? `Node ${cluster.node} does not hear from it` : 'Leaders unknown');
  return h('p.leaders', {title: 'Each region is a Raft group, and so is the timestamp oracle'},
    h(leaders > 0 ? 'strong' : 'span.muted', `Leads ${leaders} of ${plural(replicas, 'Raft group')}`), h('br'),
    Array.from({length: replicas}, (_, i) => h(`span.dot.${nodeColor(id)}${i < leaders ? '' : '.hollow'}`)));
}

function nodeCard(bank, id, isLive) {
  const current = bank.outages.filter(outage => outage.recovered == null);
  const own = current.find(outage => outage.node === id);
  const state = !isLive ? badge('muted', 'unknown') : !own ? badge('good', 'running')
    : own.ended == null ? badge('bad', OUTAGES[own.kind].state) : badge('warn', 'catching up');
  const disabled = own != null || current.length >= bank.outagesMax || bank.isOver;
  return h('section.card',
    h('div.title', h('div.row', h('h2', nodeName(id)), state),
      button('button', 'repair', `${id}`,
        {'aria-label': `Repair node ${id}`, disabled: !own || own.ended != null}, 'Repair now')),
    isLive && leadership(id),
    h('div.row', Object.entries(OUTAGES).map(([kind, {verb, hint}]) => button('button', 'disrupt', `${kind} ${id}`,
      {title: hint, 'aria-label': `${verb} ${kind in GRAY ? 'on ' : ''}node ${id}`, disabled}, verb))));
}

function render(bank, isStale) {
  // The page stops refreshing when the run is over.
  const isLive = !isStale && !bank.isOver;
  const now = bank.samples.at(-1)?.time ?? 0;
  const bands = bank.outages.map(outage => ({from: outage.began, to: outage.recovered ?? now}));
  const since = bank.samples[0]?.time ?? 0;
  const axis = {since, until: Math.max(since + 60, now), isElapsed: true, bands};
  const during = outage => bank.samples.filter(({time}) => time > outage.began && time <= (outage.recovered ?? Infinity));
  const seconds = value => value == null ? '–' : `${value.toFixed(1)} s`;
  return [
    banner(bank),
    availability(bank, isLive),
    h('div.grid.medium', Array.from({length: bank.nodes}, (_, index) => nodeCard(bank, index + 1, isLive))),
    h('div.grid.wide',
      card('Transfers per second', 'Outages are shaded', chart(bank.samples, TRANSFERS, count, axis)),
      card('Total of all accounts', 'As of the latest audit',
        chart(bank.samples, TOTAL, count, {...axis, topMin: 1.2 * bank.openingTotal}))),
    tiles([
      ['Transfers', count(bank.transfers)],
      ['Retries', count(bank.retries)],
      ['Lost connections', count(bank.connectionFailures)],
      ['Unknown outcomes', count(bank.unknownOutcomes)],
    ]),
    card('Outages', `Up to ${bank.outagesMax} at a time. Each node recovers by itself`, bank.outages.length === 0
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

const actions = {disrupt, repair: node => post('bank/repair', {node}), finish: () => post('bank/finish')};

export default {title: 'Bank', load, render, actions};
