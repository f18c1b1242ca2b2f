// Draws a lane for each node, with spans, marks and message arrows. Time runs from left to right.
// The console's traces and the labs' pages share this script, so it imports nothing and defines one global function.
// A string always becomes a text node or an attribute value, never markup.
//
// drawLanes({lanes, spans, marks, arrows, start, end, cursor, formatTime, width, title}) returns an SVG element.
//
//   lanes       [{id, label, note, color}]             color is a number, usually the node's id
//   spans       [{lane, start, end, id, parent}]       drawn below its parent, which comes earlier in the list
//   marks       [{lane, time}]                         a dot on the lane's line
//   arrows      [{from, to, start, end, isLost, isDashed}]   from and to are ids of lanes or of spans
//   start, end  the times at the edges, by default those of the items
//   cursor      the time of a vertical line
//   formatTime  labels the axis; without it there is no axis
//
// Spans, marks and arrows may also have a label, a title (the tooltip), a tone (blue, teal, green, purple, pink,
// amber, red or gray), isCurrent, isFaded, and attributes for their element.
globalThis.drawLanes = (() => {
  const GUTTER = 104;
  const MARGIN = 14;
  const AXIS = 24;
  const LINE = 52;
  const ROW = 22;
  const BAR = 18;
  const PADDING = 8;
  const GAP = 6;
  const LABEL_CHARS_MAX = 64;

  const ruler = document.createElement('canvas').getContext('2d');
  ruler.font = '12px Inter, system-ui, sans-serif';

  function drawLanes({lanes, spans = [], marks = [], arrows = [], cursor, formatTime, width = 1160, title, ...edges}) {
    const times = [...[...spans, ...arrows].flatMap(item => [item.start, item.end]), ...marks.map(mark => mark.time)];
    const {start = Math.min(...times), end = Math.max(...times)} = edges;
    const x = time => GUTTER + (width - GUTTER - MARGIN) * Math.min(1, Math.max(0, (time - start) / (end - start || 1)));
    const isVisible = item => (item.end ?? item.time) >= start && (item.start ?? item.time) <= end;

    const anchors = new Map();
    const backgrounds = [];
    const items = [];
    let top = formatTime ? AXIS : 0;
    for (const lane of lanes) {
      const own = list => list.filter(item => item.lane === lane.id && isVisible(item));
      const hasLine = marks.some(mark => mark.lane === lane.id) || arrows.some(({from, to}) => [from, to].includes(lane.id));
      const line = top + LINE / 2;
      const firstRow = top + (hasLine ? LINE - PADDING : PADDING);
      const bars = pack(own(spans), x, width);
      const bottom = Math.max(top + LINE, ...bars.map(({row}) => firstRow + ROW * (row + 1) + PADDING));
      anchors.set(lane.id, {y: line, reach: 0});
      for (const bar of bars) {
        const y = firstRow + ROW * (bar.row + 0.5);
        anchors.set(bar.span.id, {y, reach: BAR / 2});
        items.push(drawSpan(bar, y));
      }
      items.push(own(marks).map(mark => drawMark(mark, x(mark.time), line, width)));
      backgrounds.push(drawLane(lane, top, bottom, hasLine, width));
      top = bottom + GAP;
    }

    const height = Math.max(0, top - GAP);
    return svg('svg', {class: 'lanes', viewBox: `0 0 ${width} ${height}`, role: 'group', 'aria-label': title ?? 'Timeline'},
      backgrounds,
      formatTime && ticks(start, end).map(time => svg('g', {class: 'tick'},
        svg('path', {d: `M${x(time)} ${AXIS - 4}V${height}`}), centered(formatTime(time), x(time), 10, width))),
      cursor != null && svg('path', {class: 'cursor', d: `M${x(cursor)} 0V${height}`}),
      arrows.filter(arrow => isVisible(arrow) && anchors.has(arrow.from) && anchors.has(arrow.to))
        .map(arrow => drawArrow(arrow, x, anchors.get(arrow.from), anchors.get(arrow.to), width)),
      items);
  }

  // Gives each span the row below its parent and below all earlier spans that its bar or label would overlap.
  function pack(spans, x, width) {
    const rows = [];
    const rowOf = new Map();
    return spans.map(span => {
      const left = x(span.start);
      const right = Math.max(left + 2, x(span.end));
      const label = shortened(span.label ?? '');
      const room = label ? ruler.measureText(label).width + 2 * GAP : 0;
      const labelLeft = room <= right - left ? left : right + room <= width ? right : Math.max(GUTTER, left - room);
      const extent = {from: Math.min(left, labelLeft), to: Math.max(right, labelLeft + room)};
      const overlaps = other => other.from < extent.to && extent.from < other.to;
      const row = 1 + Math.max(rowOf.get(span.parent) ?? -1, rows.findLastIndex(taken => taken.some(overlaps)));
      (rows[row] ??= []).push(extent);
      if (span.id != null) rowOf.set(span.id, row);
      return {span, row, left, right, label, labelLeft};
    });
  }

  function drawLane(lane, top, bottom, hasLine, width) {
    const middle = top + LINE / 2;
    return svg('g', {class: `lane color-${(lane.color ?? 0) % 7}`},
      svg('rect', {class: 'band', y: top, width, height: bottom - top, rx: 6}),
      svg('rect', {y: top, width: 4, height: bottom - top, rx: 2}),
      svg('text', {class: 'name', x: MARGIN, y: lane.note ? middle - 8 : middle}, lane.label),
      lane.note && svg('text', {class: 'remark', x: MARGIN, y: middle + 9}, lane.note),
      hasLine && svg('path', {d: `M${GUTTER} ${middle}H${width - MARGIN}`}));
  }

  const drawSpan = ({span, left, right, label, labelLeft}, y) => group('span', span,
    svg('rect', {x: left, y: y - BAR / 2, width: right - left, height: BAR, rx: 3}),
    svg('text', {x: labelLeft + GAP, y}, label));

  const drawMark = (mark, x, y, width) => group('mark', mark,
    svg('circle', {cx: x, cy: y, r: 4.5}), mark.label && centered(mark.label, x, y - 14, width));

  // A lost message ends in a cross before it reaches its lane.
  function drawArrow(arrow, x, from, to, width) {
    const direction = Math.sign(to.y - from.y);
    const [x1, y1] = [x(arrow.start), from.y + direction * from.reach];
    const share = arrow.isLost ? 0.7 : 1;
    const [dx, dy] = [share * (x(arrow.end) - x1), share * (to.y - direction * to.reach - y1)];
    const tip = `translate(${x1 + dx} ${y1 + dy})`;
    return group(arrow.isDashed ? 'arrow dashed' : 'arrow', arrow,
      svg('path', {class: 'shaft', d: `M${x1} ${y1}l${dx} ${dy}`}),
      arrow.isLost
        ? svg('path', {class: 'cross', d: 'M-4 -4L4 4M-4 4L4 -4', transform: tip})
        : svg('path', {class: 'head', d: 'M0 0L-7 -3V3Z', transform: `${tip} rotate(${Math.atan2(dy, dx) * 180 / Math.PI})`}),
      arrow.label && centered(arrow.label, x1 + dx / 2, y1 + dy / 2, width));
  }

  // At most nine round times.
  function ticks(start, end) {
    if (!(end > start)) return [];
    const decade = 10 ** Math.floor(Math.log10((end - start) / 8));
    const step = decade * [1, 2, 5, 10].find(factor => 8 * factor * decade >= end - start);
    const first = Math.ceil(start / step);
    return Array.from({length: Math.floor(end / step) - first + 1}, (_, i) => (first + i) * step);
  }

  const shortened = text => text.length > LABEL_CHARS_MAX ? `${text.slice(0, LABEL_CHARS_MAX - 1)}…` : text;

  function centered(text, x, y, width) {
    const label = shortened(text);
    const half = ruler.measureText(label).width / 2;
    return svg('text', {x: Math.min(width - half, Math.max(GUTTER - MARGIN + half, x)), y, 'text-anchor': 'middle'}, label);
  }

  function group(kind, {tone = 'gray', isCurrent, isFaded, title, attributes}, ...children) {
    const classes = [kind, `tone-${tone}`, isCurrent && 'current', isFaded && 'faded'].filter(Boolean).join(' ');
    return svg('g', {...attributes, class: classes}, title && svg('title', {}, title), children);
  }

  function svg(tag, attributes, ...children) {
    const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    element.append(...children.flat(Infinity).filter(Boolean));
    return element;
  }

  return drawLanes;
})();
