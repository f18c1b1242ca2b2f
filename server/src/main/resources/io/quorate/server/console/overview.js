import {get} from './api.js';
import {chart} from './chart.js';
import {h} from './dom.js';
import {linksCard} from './links.js';
import {bytes, card, count, decimal, duration, nodeName, nodeState, sum, table, tiles} from './parts.js';

const SECONDS_MAX = 300;
const TONES = {HEALTHY: 'good', DEGRADED: 'warn', UNAVAILABLE: 'bad'};
const THROUGHPUT = [
  {key: 'statements', label: 'statements', tone: 'accent', filled: true},
  {key: 'errors', label: 'errors', tone: 'bad'},
];
const LATENCY = [{key: 'p50', label: 'median', tone: 'accent'}, {key: 'p99', label: 'p99', tone: 'warn'}];

// Kept here, so that a node's past stays in the charts when the node is lost.
let points = [];
let loadedAt = -Infinity;

async function load() {
  const seconds = Math.min(SECONDS_MAX, Math.ceil((performance.now() - loadedAt) / 1000) + 2);
  const began = performance.now();
  const overview = await get(`overview?seconds=${seconds}`);
  loadedAt = began;
  const newest = points.at(-1)?.time ?? 0;
  points = [...points, ...overview.load.filter(point => point.time > newest)].slice(-SECONDS_MAX);
  return overview;
}

const alarming = (tone, number) => h(number > 0 ? `span.${tone}` : 'span', count(number));

function banner(node, health, isStale) {
  return isStale
    ? h('section.card.banner.muted', {role: 'status'},
      h('div', h('h1', "The cluster's health is unknown"), h('p', `Node ${node} does not report it. The console of another node may.`)))
    : h(`section.card.banner.${TONES[health.level]}`, {role: 'status'},
      h('div', h('h1', health.headline), h('p', health.details.join(' '))),
      h('span.note', `as seen by node ${node}`));
}

function render({node, health, nodes, links, recoveryPoint}, isStale) {
  const recent = points.slice(-5);
  const rate = key => recent.length ? sum(recent, point => point[key]) / recent.length : null;
  const busy = recent.findLast(point => point.statements > 0);
  const until = points.at(-1)?.time ?? Date.now() / 1000;
  const axis = {since: Math.max(until - SECONDS_MAX, Math.min(until - 60, points[0]?.time ?? until)), until};
  return [
    banner(node, health, isStale),
    tiles([
      ['Statements per second', decimal(rate('statements'))],
      ['Median latency', duration(busy?.p50)],
      ['p99 latency', duration(busy?.p99)],
      ['Errors per second', decimal(rate('errors'))],
      ['Connections', count(sum(nodes, each => each.connections))],
      ['Under-replicated regions', alarming('warn', sum(nodes, each => each.underReplicated))],
      ['Unavailable regions', alarming('bad', sum(nodes, each => each.unavailable))],
      recoveryPoint && ['Time not backed up',
        recoveryPoint.ageSeconds == null ? h('span.warn', 'no backup') : duration(recoveryPoint.ageSeconds)],
    ].filter(Boolean)),
    h('div.grid.wide',
      card('Throughput per second', null, chart(points, THROUGHPUT, count, axis)),
      card('Statement latency, logarithmic', null, chart(points, LATENCY, duration, {...axis, topMin: 1e-3, logarithmic: true}))),
    card('Nodes', 'Replicas and leaders include the timestamp oracle', table([
      {title: 'Node', cell: each => nodeName(each.id)},
      {title: 'Status', cell: each => nodeState(each, isStale)},
      nodes.some(each => each.address) && {title: 'Address', cell: each => each.address},
      nodes.some(each => each.zone) && {title: 'Zone', cell: each => each.zone},
      {title: 'Statements/s', kind: 'number', cell: each => count(each.statements)},
      {title: 'Connections', kind: 'number', cell: each => count(each.connections)},
      {title: 'Replicas', kind: 'number', cell: each => count(each.replicas)},
      {title: 'Leaders', kind: 'number', cell: each => count(each.leaders)},
      {title: 'CPU %', kind: 'number', cell: each => count(each.cpuPercent)},
      {title: 'Disk %', kind: 'number', cell: each => count(each.diskPercent)},
      {title: 'Memory', kind: 'number', cell: ({host}) =>
        h('span', {title: host && `of ${bytes(host.memoryBytesMax)}`}, bytes(host?.memoryBytes))},
      {title: 'Free disk', kind: 'number', cell: each => bytes(each.host?.diskFreeBytes)},
      {title: 'Clock offset', kind: 'number', cell: ({clockOffsetMillis: millis}) =>
        millis == null ? count(null) : `${count(millis)} ms`},
      {title: 'Version', cell: each => each.host?.release ?? '–'},
    ].filter(Boolean), nodes)),
    linksCard(nodes, links),
  ];
}

export default {title: 'Overview', load, render, isCheap: true};
