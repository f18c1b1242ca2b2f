// Steps through the recording of a lab. Its fields are those of the Java record Recording.
(() => {
  const STEP_PIXELS = 84;
  const LABEL_CHARS = 14;
  const TONES = {
    STATEMENT: 'teal', RESULT: 'teal', REQUEST: 'blue', REPLY: 'blue', RAFT: 'purple',
    EVENT: 'green', FAULT: 'amber', FAILED_CHECK: 'red',
  };
  const TERM_TONES = ['teal', 'blue', 'amber', 'purple', 'green'];

  // What a message means, by its first word.
  const MEANINGS = {
    AppendEntries: 'The leader sends entries, names the entry that they follow, and says how much of the log is committed.',
    Accepted: 'The follower has the log on disk up to there. An entry of the leader\'s term is committed once a majority has it.',
    Rejected: 'The follower lacks the entry that the new ones follow, so the leader will try an earlier one.',
    Outdated: 'A leader that hears of a higher term steps down.',
    PreVote: 'Before it starts a new term, a node asks whether it could win. So a node that is cut off disturbs nobody.',
    RequestVote: 'A node gives one vote in a term, and only to a candidate whose log is at least as up to date as its own.',
    Vote: 'A candidate votes for itself, so one more vote is a majority of three.',
    Heartbeat: 'Heartbeats tell the followers who leads, and their answers tell the leader that it still does.',
    TimeoutNow: 'The leader hands over: the receiver starts an election at once.',
    Read: 'The gateway, which is the client\'s node, asks the leader of the row\'s region.',
    Scan: 'A region is a range of rows with its own Raft group. Its leader reads them at the statement\'s timestamp.',
    ReadIndex: 'A follower may serve a linearizable read once it has applied all that the leader had when the read began.',
    Lock: 'The leader keeps this lock in its memory. Other writers of the row wait for it.',
    OnePhaseCommit: 'All rows are in one region, so one Raft entry commits the transaction.',
    Prewrite: 'Phase one: the region stores the new value under a lock, which names the transaction\'s primary row.',
    Validate: 'The region looks for changes to the rows that the transaction has read.',
    Commit: 'Phase two: the lock becomes a version. The commit of the primary row decides the whole transaction.',
    Rollback: 'The region aborts the transaction, unless it has committed already.',
    CheckStatus: 'A transaction that meets a lock asks at the lock\'s primary row what became of its owner.',
    Resolve: 'Another transaction finishes the work of the coordinator.',
    Checksum: 'Each replica hashes its data as of the same log entry.',
    Rebuild: 'This replica has differed from the majority twice. It is dropped and copied again.',
    Run: 'The gateway starts a task, or asks how far it is.',
    Fetch: 'The shuffle: a node collects its share of an earlier task\'s output.',
  };

  // The same for the labs that are models.
  const MODEL_MEANINGS = {
    SYN: 'The client asks for a connection, and names a new number x.',
    'SYN-ACK': 'The server returns x, which shows the client that this answer is new. It names a new number y of its own.',
    ACK: 'The third message: the client returns y, which shows the server that the client is there now.',
    PAY: 'The data of the connection: a payment of 10.',
    DONE: 'The server confirms the payment, which ends the connection.',
    RST: 'The client has not asked for this connection, and tells the server to drop it.',
    Order: 'Round one: the commander sends each lieutenant an order. A traitor may send any.',
    Relay: 'Round two: a lieutenant tells the others what the commander has told it. A traitor may lie.',
    Get: 'The reader asks all N replicas, and waits for R replies.',
    Has: 'The replica returns its value and version. Of R replies, the highest version wins.',
    Put: 'The replica takes this value unless it has a newer version. The sender waits for W replies.',
    Stored: 'The replica now has that version or a newer one.',
    Prepare: 'The coordinator asks for votes.',
    prepared: 'The participant has voted yes. It may no longer abort by itself, and it does not know the other votes.',
    PreCommit: 'All have voted yes. The receiver notes that, but does not commit yet.',
    'pre-committed': 'The participant knows that all have voted yes, and will not join a majority for an abort.',
    PreAbort: 'The sender gathers a majority for an abort.',
    'pre-aborted': 'The participant will not join a majority for a commit.',
    Commit: 'The decision is to commit. It is final.',
    Abort: 'The decision is to abort. It is final.',
    State: 'The termination protocol: a participant that has waited too long asks how far the others are.',
  };

  const byId = id => document.getElementById(id);
  const recording = JSON.parse(byId('recording').textContent);
  const all = recording.steps.map(({action, ...step}, id) => ({...action, ...step, id}));
  const clients = [...new Set(all.filter(step => step.kind === 'STATEMENT').map(step => step.from))];
  const isMessage = step => ['REQUEST', 'REPLY', 'RAFT'].includes(step.kind);
  const nameOf = step => step.text.split(/[^\w-]/)[0];
  const isFailure = step => step.kind === 'FAILED_CHECK';

  // The steps that the reader has chosen to see, and the current one's place among them.
  let steps = [];
  let place = 0;

  function start() {
    document.title = byId('title').textContent = recording.title;
    byId('command').textContent = `quorate lab ${recording.lab} --seed ${recording.seed}${recording.isRuleOff ? ' --break' : ''}`;
    document.body.classList.toggle('model', recording.isModel);
    byId('model').hidden = !recording.isModel;
    if (recording.rule) {
      byId('rule').append(recording.isRuleOff ? element('b', 'tone-red', 'Rule turned off: ') : element('b', '', 'Rule: '), recording.rule);
    }
    byId('checks').append(...Object.entries(recording.checks).map(([claim, holds]) =>
      element('li', '', element('b', holds ? 'tone-green' : 'tone-red', holds ? 'ok ' : 'FAILED '), claim)));

    byId('back').onclick = () => show(place - 1);
    byId('next').onclick = () => show(place + 1);
    byId('skip').onclick = () => show(steps.findIndex((step, i) => i > place && (!isMessage(step) || i === steps.length - 1)));
    byId('anomaly').onclick = () => show(steps.findIndex(isFailure));
    byId('anomaly').hidden = !all.some(isFailure);
    byId('slider').oninput = event => show(Number(event.target.value));
    byId('details').onchange = chooseSteps;
    addEventListener('resize', () => show(place));
    addEventListener('click', event => {
      const target = event.target.closest('[data-step]');
      if (target) show(Number(target.dataset.step));
    });
    addEventListener('keydown', event => {
      const move = {ArrowLeft: -1, ArrowRight: 1}[event.key];
      if (move && !event.altKey && !event.metaKey) {
        event.preventDefault();
        show(place + move);
      }
    });
    chooseSteps();
  }

  function chooseSteps() {
    const currentId = steps[place]?.id ?? 0;
    steps = all.filter(step => !step.isDetail || byId('details').checked);
    byId('slider').max = steps.length - 1;
    byId('steps').replaceChildren(...steps.map((step, i) => {
      const row = element('li', step.kind, actorsOf(step), element('span', '', ...textOf(step)));
      row.dataset.step = i;
      return row;
    }));
    show(steps.findLastIndex(step => step.id <= currentId));
  }

  function show(wanted) {
    place = Math.max(0, Math.min(steps.length - 1, wanted));
    const step = steps[place];
    byId('back').disabled = place === 0;
    byId('next').disabled = byId('skip').disabled = place === steps.length - 1;
    byId('slider').value = place;
    byId('position').textContent = `Step ${place + 1} of ${steps.length}`;
    byId('current').replaceChildren(...describe(step));
    byId('drawing').replaceChildren(draw());
    removeOverlappingLabels();
    byId('nodes').replaceChildren(...step.nodes.map(node =>
      nodeCard(node, steps[place - 1]?.nodes.find(each => each.node === node.node) ?? node)));

    const list = byId('steps');
    [...list.children].forEach((row, i) => { row.setAttribute('aria-current', i === place); });
    list.scrollTop = list.children[place].offsetTop - list.clientHeight / 2;
  }

  function describe(step) {
    const parts = steps.filter(each => each.kind === 'PART');
    const part = parts.findLast(each => each.id <= step.id);
    const number = `Part ${parts.indexOf(part) + 1} of ${parts.length}`;
    return [
      element('p', 'muted', step === part ? number : `${number}, at ${((step.nanos - part.nanos) / 1e9).toFixed(4)} s: ${part.text}`),
      element('p', 'what', actorsOf(step), ' ', ...textOf(step)),
      element('p', 'muted', hintFor(step)),
    ];
  }

  function hintFor(step) {
    if (place === 0) return 'Press Next or the right arrow key. Messages appear on the lanes, and the state of each node below them.';
    if (step.kind === 'LOGS') return 'Compare the three nodes below.';
    if (isFailure(step)) {
      const seen = steps.findLast(each => each.id < step.id && ['RESULT', 'EVENT'].includes(each.kind));
      return `This should hold, and does not. Last seen: ${seen.to} ${seen.kind === 'RESULT' ? 'got ' : ''}${seen.text}`;
    }
    return isMessage(step) ? (recording.isModel ? MODEL_MEANINGS : MEANINGS)[nameOf(step)] ?? '' : '';
  }

  function actorsOf(step) {
    const actors = step.from === step.to && !isMessage(step) ? step.from : `${step.from} → ${step.to}`;
    return element('b', `tone-${TONES[step.kind] ?? 'gray'}`, isFailure(step) ? 'FAILED' : actors);
  }

  const textOf = step => [
    step.text,
    step.isLost ? element('b', 'tone-red', ' LOST') : '',
    step.repeats ? ` (and ${step.repeats} more)` : '',
  ];

  // Draws the last steps up to the current one, one column for each.
  function draw() {
    const width = byId('drawing').clientWidth;
    const columns = Math.max(6, Math.floor(width / STEP_PIXELS));
    const start = Math.max(0, place + 1 - columns);
    const marks = [];
    const arrows = [];
    steps.slice(0, place + 1).forEach((step, i) => {
      const item = {
        tone: TONES[step.kind], title: step.text, label: labelOf(step), isCurrent: i === place, attributes: {'data-step': i},
      };
      if (step.from === step.to) {
        marks.push({...item, lane: step.from, time: i});
      } else if (i > start) {
        const isDashed = step.kind === 'REPLY' || step.kind === 'RESULT';
        arrows.push({...item, from: step.from, to: step.to, start: departureOf(i), end: i, isLost: step.isLost, isDashed});
      }
    });
    const lanes = [
      ...clients.map(id => ({id, label: id, note: 'SQL session'})),
      ...steps[place].nodes.map((node, i) => ({id: node.node, label: node.node, note: noteOf(node), color: i + 1})),
    ];
    // A mark out of sight gives a lane its line from the first step on.
    marks.push(...lanes.map(lane => ({lane: lane.id, time: -1})));
    return drawLanes({lanes, marks, arrows, start, end: start + columns, cursor: place, width, title: 'Messages'});
  }

  // A message of Quorate is labelled with its name, and any other step with its first words.
  function labelOf(step) {
    if (recording.isModel && isMessage(step)) return step.text;
    if (['REQUEST', 'RAFT', 'STATEMENT'].includes(step.kind)) return nameOf(step);
    return step.text.length <= LABEL_CHARS + 1 ? step.text : `${step.text.slice(0, LABEL_CHARS).replace(/ \S*$/, '')}…`;
  }

  // Of two labels that overlap, the later step keeps its own.
  function removeOverlappingLabels() {
    const labels = [...byId('drawing').querySelectorAll('[data-step] text')]
      .map(text => ({text, step: Number(text.parentNode.dataset.step), box: text.getBoundingClientRect()}))
      .sort((one, other) => other.step - one.step);
    const kept = [];
    for (const {text, box} of labels) {
      const overlaps = other => other.left < box.right && box.left < other.right && other.top < box.bottom && box.top < other.bottom;
      if (kept.some(overlaps)) text.remove();
      else kept.push(box);
    }
  }

  // A message leaves just after the last step that happened before it was sent.
  const departureOf = i => steps.findLastIndex((step, before) => before < i && step.nanos <= steps[i].sentNanos) + 0.15;

  const noteOf = node => node.condition !== 'up' ? node.condition : node.replicas.length === 1 ? node.replicas[0].role : '';

  function nodeCard(node, before) {
    return element('section', `node ${node.condition}`,
      element('h2', '', node.condition === 'up' ? node.node : `${node.node} is ${node.condition}`),
      ...node.replicas.flatMap(replica => replicaRows(replica, before.replicas.find(each => each.group === replica.group))),
      ...node.facts.map((fact, i) => element('p', changed(fact, before.facts[i]), fact)));
  }

  function replicaRows(replica, before) {
    const entries = replica.log.map(entry => {
      const isCommitted = entry.index <= replica.commitIndex;
      const earlier = before?.log.find(each => each.index === entry.index);
      const mark = changed([entry.term, isCommitted], [earlier?.term, entry.index <= before?.commitIndex]);
      return element('div', `entry tone-${TERM_TONES[entry.term % TERM_TONES.length]} ${isCommitted ? 'committed' : ''} ${mark}`,
        element('b', '', `${entry.index}/t${entry.term}`), element('div', '', entry.content));
    });
    const {group, role, term, locks} = replica;
    return [
      element('p', changed([role, term], [before?.role, before?.term]),
        `${group}: `, element(role === 'follower' ? 'span' : 'b', '', role), ` in term ${term}`),
      element('div', 'log muted', ...(entries.length ? entries : ['empty log'])),
      locks ? element('p', `${locks.length ? '' : 'muted'} ${changed(locks, before?.locks)}`, `locks: ${locks.join('; ') || 'none'}`) : '',
    ];
  }

  const changed = (now, before) => JSON.stringify(now) === JSON.stringify(before) ? '' : 'changed';

  // Strings become text nodes, never markup.
  function element(tag, className, ...children) {
    const made = Object.assign(document.createElement(tag), {className});
    made.append(...children);
    return made;
  }

  start();
})();
