import {ApiError, get} from './api.js';
import {h} from './dom.js';
import {
  badge, bytes, card, count, empty, expander, fact, meter, nodeColor, nodeName, nodeState, numbers, plural, sum, table,
} from './parts.js';

const ROWS_MAX = 200;
const STRIP_MAX = 60;

// The server's limit on the rows of regions and tables.
const LOADED_MAX = 5000;
const SIZES_MILLIS = 10000;
const expanded = expander();
const keyOf = row => JSON.stringify([row.database, row.schema, row.table]);

// Sizes take a request per index and region, so they are asked for less often, and the page does not wait for them.
let sizes = new Map();
let sizesProblem = null;
let sizesDue = 0;

async function refreshSizes() {
  if (performance.now() < sizesDue) return;
  sizesDue = Infinity;
  const began = performance.now();
  try {
    sizes = new Map((await get('sizes')).map(row => [keyOf(row), row]));
    sizesProblem = null;
  } catch (error) {
    sizes = new Map();
    sizesProblem = error.message;
  }
  sizesDue = performance.now() + Math.max(SIZES_MILLIS, 20 * (performance.now() - began));
}

// The nodes are worth showing even while the cluster cannot list its regions.
async function load() {
  refreshSizes();
  const [{nodes}, rows] = await Promise.all([get('overview'), get('regions').catch(error => {
    if (error.status !== 503) throw error;
    return error;
  })]);
  return rows instanceof ApiError ? {nodes, problem: rows.message} : {nodes, tables: byTable(rows), isCut: rows.length >= LOADED_MAX};
}

function byTable(rows) {
  const regions = rows.map(row => ({...row, replicas: numbers(row.replicas)}));
  return [...Map.groupBy(regions, keyOf)]
    .map(([key, own]) => ({...own[0], key, regions: own, requests: sum(own, region => region.requests)}))
    .sort((a, b) => (a.table == null) - (b.table == null) || a.key.localeCompare(b.key));
}

function nodeCard(node, isStale) {
  return h('section.card',
    h('div.title', h('div.row', h('h2', nodeName(node.id)), nodeState(node, isStale)),
      h('span.note', [node.address, node.zone].filter(Boolean).join(' · '))),
    h('div.facts',
      fact('Replicas', count(node.replicas)),
      fact('Leaders', count(node.leaders)),
      fact('Requests/s', count(node.requests))));
}

function tableName(each) {
  if (each.table == null) return h('span.muted', 'Regions without a table');
  const partitions = sizes.get(each.key)?.partitions;
  return [
    each.schema === 'public' ? each.table : `${each.schema}.${each.table}`, ' ',
    h('span.note', each.database, partitions != null && `, sizes of its ${plural(partitions, 'partition')}`),
  ];
}

// A table's group and preferred zone. Some of its indexes may be outside the group.
function placement(regions) {
  const group = regions.find(region => region.group != null)?.group;
  const zone = regions.find(region => region.zone != null)?.zone;
  return h('span', group != null && badge('muted', `group ${group}`), ' ', zone != null && badge('muted', `zone ${zone}`));
}

function strip(regions) {
  return h('div.strip', regions.slice(0, STRIP_MAX).map(({region, leader}) =>
    h(`span.${leader == null ? 'bad' : nodeColor(leader)}`,
      {title: `Region ${region}: ${leader == null ? 'no leader' : `led by node ${leader}`}`})),
    regions.length > STRIP_MAX && '…');
}

function condition(regions, nodes, isStale) {
  if (isStale) return badge('muted', 'unknown');
  const live = new Set(nodes.filter(node => ['live', 'draining', 'drained'].includes(node.liveness)).map(node => node.id));
  const leaderless = regions.filter(region => region.leader == null).length;
  const short = regions.filter(region => region.replicas.some(id => !live.has(id))).length;
  if (leaderless) return badge('bad', `${leaderless} without a leader`);
  if (short) return badge('warn', `${short} under-replicated`);
  return badge('good', 'available');
}

function regionTable(regions, nodes) {
  const replica = (region, id) => region.replicas.includes(id) && h('span.note',
    h(`span.dot.${nodeColor(id)}${region.leader === id ? '' : '.hollow'}`), region.leader === id ? 'leader' : 'follower');
  return [table([
    {title: 'Region', cell: region => region.region},
    {title: 'First key', kind: 'wrap', cell: region => h('code', region.start_key ?? '–')},
    ...(regions.some(region => region.group != null)
      ? [{title: 'Slice', cell: region => h('code', region.slice ?? '–')}] : []),
    ...nodes.map(({id}) => ({title: `Node ${id}`, cell: region => replica(region, id)})),
    {title: 'Tables', kind: 'number', cell: region => count(region.tables)},
    {title: 'Region size', kind: 'number', cell: region => bytes(region.bytes)},
    {title: 'Requests/s', kind: 'number', cell: region => count(region.requests)},
  ], regions.slice(0, ROWS_MAX)), regions.length > ROWS_MAX && empty('SHOW REGIONS lists the rest.')];
}

function tablesTable(tables, nodes, isStale) {
  const busiest = Math.max(1, ...tables.map(each => each.requests));
  const cutoff = tables.map(each => each.requests).sort((a, b) => b - a)[ROWS_MAX] ?? -1;
  const listed = new Set([...tables.filter(each => each.requests > cutoff), ...tables].slice(0, 2 * ROWS_MAX));
  const onNode = (regions, id) => [
    count(regions.filter(region => region.leader === id).length),
    h('span.muted', ` / ${regions.filter(region => region.replicas.includes(id)).length}`),
  ];
  return [table([
    {title: 'Table', kind: 'name', cell: each => expanded.button(each.key, tableName(each))},
    {title: 'Regions, by leader', cell: each => strip(each.regions)},
    ...(tables.some(each => each.regions.some(region => region.group != null || region.zone != null))
      ? [{title: 'Placement', kind: 'name', cell: each => placement(each.regions)}] : []),
    {title: 'Status', kind: 'badges', cell: each => h('span', condition(each.regions, nodes, isStale), ' ',
      each.regions.some(region => region.tables > 1) && badge('muted', 'shares a region'))},
    ...nodes.map(({id}) => ({title: nodeName(id), kind: 'number', cell: each => onNode(each.regions, id)})),
    {title: 'Table size', kind: 'number', cell: each => bytes(sizes.get(each.key)?.tableBytes)},
    {title: 'Index size', kind: 'number', cell: each => bytes(sizes.get(each.key)?.indexBytes)},
    {title: 'Requests/s', kind: 'number', cell: each => [count(each.requests), meter(each.requests / busiest)]},
  ], tables.filter(each => listed.has(each)), each => expanded.has(each.key) && regionTable(each.regions, nodes)),
  tables.length > listed.size && empty(`${plural(tables.length - listed.size, 'quieter table')} left out.`)];
}

function render({nodes, tables, isCut, problem}, isStale) {
  return [
    h('div.grid.medium', nodes.map(node => nodeCard(node, isStale))),
    card('Regions by table',
      'Leaders / replicas per node. Load is that of whole regions, which may also hold other tables or the catalog.',
      sizesProblem && h('p.note', `The sizes cannot be read: ${sizesProblem}.`),
      isCut && h('p.warn', `Only the first ${count(LOADED_MAX)} rows of quorate_internal.table_regions are counted here.`),
      problem ? empty(`The regions cannot be listed: ${problem}.`) : tablesTable(tables, nodes, isStale)),
  ];
}

export default {title: 'Nodes and regions', load, render, actions: {toggle: expanded.toggle}};
