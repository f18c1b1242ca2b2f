// The health of each node, and the matrix of the links between nodes.
import {h} from './dom.js';
import {badge, card, duration, nodeName, table} from './parts.js';

const has = (node, fault) => node.faults.includes(fault);
const time = (seconds, isSlow) => isSlow ? badge('warn', duration(seconds)) : duration(seconds);

function sync(node) {
  if (has(node, 'STALLED_DISK')) return badge('bad', 'stalled');
  return time(node.vitals && node.vitals.syncMicros / 1e6, has(node, 'SLOW_DISK'));
}

function linkState(from, to, link, longestMicros) {
  if (!link) return h('span.muted', 'unknown');
  if (!link.reachable) return badge('bad', 'down');
  if (link.roundTripMicros == null) return badge('warn', 'no reply');
  // A node with one slow link may have fast ones too.
  const isSlow = (has(from, 'SLOW_LINKS') || has(to, 'SLOW_LINKS')) && 2 * link.roundTripMicros > longestMicros;
  return time(link.roundTripMicros / 1e6, isSlow);
}

export function linksCard(nodes, links) {
  const byEnds = new Map(links.map(link => [`${link.from} ${link.to}`, link]));
  const longestMicros = Math.max(...links.map(link => link.roundTripMicros ?? 0));
  const cell = (from, to) => from === to
    ? h('span.muted', '·')
    : h('span', {title: `From node ${from.id} to node ${to.id}`}, linkState(from, to, byEnds.get(`${from.id} ${to.id}`), longestMicros));
  return card('Disks and links', 'Typical times of the last seconds. A link shows its round trip', table([
    {title: 'Node', cell: each => nodeName(each.id)},
    {title: 'Leaders avoid it for', cell: each => each.avoidedFor ? badge('warn', each.avoidedFor) : h('span.muted', '–')},
    {title: 'Disk sync', kind: 'number', cell: sync},
    {title: 'Paused per second', kind: 'number', cell: each => time(each.vitals && each.vitals.pauseMillis / 1e3, has(each, 'PAUSES'))},
    ...nodes.map(to => ({title: `To node ${to.id}`, kind: 'link', cell: from => cell(from, to)})),
  ], nodes));
}
