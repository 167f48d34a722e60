const svgTags = new Set(["svg", "g", "path", "rect", "circle", "text", "title"]);

/// An element; strings among its children become text nodes.
function make(tag, attributes = {}, ...children) {
  const element = svgTags.has(tag)
    ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element[name] = value;
    else if (value != null) element.setAttribute(name, value);
  }
  element.append(...children.flat(3).filter(child => child != null && child !== false));
  return element;
}

const classes = (...names) => names.filter(name => name).join(" ");
const clamp = (value, low, high) => Math.max(low, Math.min(high, value));
const unique = items => [...new Set(items)];
const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;
// The times of an exhaustive search only number its steps.
const isUntimed = document.querySelector("[data-untimed]") != null;
const unit = document.querySelector("[data-seconds]") ? "s" : "ms";
// An instant in the page's unit, precise to so many decimals of a millisecond.
const ms = (time, digits = 1) => unit === "s" ? (time / 1e6).toFixed(digits + 3)
  : (time / 1e3).toFixed(isUntimed ? 0 : digits);
const moment = (time, digits) => isUntimed ? "step " + ms(time) : ms(time, digits) + " " + unit;
const duration = time => isUntimed ? counted(Number(ms(time)), "step") : time < 1e3 ? time + " µs"
  : time < 1e6 ? (time / 1e3).toFixed(time < 1e4 ? 1 : 0) + " ms"
  : time < 12e7 ? (time / 1e6).toFixed(2) + " s" : (time / 6e7).toFixed(1) + " min";

const ruler = document.createElement("canvas").getContext("2d");
ruler.font = "12px system-ui, sans-serif";
const widthOf = text => ruler.measureText(text).width;

/// As much of a text as fits a width.
function fitted(text, width) {
  if (widthOf(text) <= width) return text;
  let length = Math.min(text.length, 300);
  while (length > 0 && widthOf(text.slice(0, length) + "…") > width) length -= 1 + (length >> 5);
  return length > 0 ? text.slice(0, length).trimEnd() + "…" : "";
}

/// Scrolls a pane, and never the page, until an element is in sight below what sticks to its top.
function reveal(element, pane, top = 0) {
  if (!element) return;
  const box = element.getBoundingClientRect(), frame = pane.getBoundingClientRect();
  const above = box.top - frame.top - top - 24, below = box.bottom - frame.top - pane.clientHeight + 24;
  if (above < 0) pane.scrollTop += above;
  else if (below > 0) pane.scrollTop += Math.min(below, above);
}

const lossPattern = /^(lost.*?): (\w+) -> (\w+)  (.*)$/;

/// The listed events of a run, by their numbers.
class Events {
  constructor(data) {
    this.data = data;
    this.first = data.first;
    this.last = data.first + data.time.length - 1;
    const gaps = data.texts.map(text => text.split("\u0001").length - 1);
    this.numbersAt = new Uint32Array(data.time.length);
    for (let place = 0, numbers = 0; place < data.time.length; place++) {
      if (place) data.time[place] += data.time[place - 1];
      this.numbersAt[place] = numbers;
      numbers += gaps[data.text[place]];
    }
    this.told = new Map();
    let event = this.first, numbers = 0;
    data.noteText.forEach((text, place) => {
      event += data.noteEvent[place];
      if (!this.told.has(event)) this.told.set(event, []);
      this.told.get(event).push(this.filled(text, data.noteNumbers, numbers));
      numbers += gaps[text];
    });
  }

  filled(text, numbers, at) { return this.data.texts[text].replace(/\u0001/g, () => numbers[at++]); }
  has(event) { return event >= this.first && event <= this.last; }
  time(event) { return this.data.time[event - this.first]; }
  kind(event) { return this.data.kind[event - this.first]; }
  notes(event) { return this.told.get(event) || []; }

  lane(event) {
    return this.kind(event) === "w" ? null : this.data.lane.charCodeAt(event - this.first) - 48;
  }

  cause(event) {
    const distance = this.has(event) && this.data.cause[event - this.first];
    return distance ? event - distance : null;
  }

  text(event) {
    const place = event - this.first;
    return this.filled(this.data.text[place], this.data.textNumbers, this.numbersAt[place]);
  }

  /// The last listed event at or before a time.
  at(time) {
    let low = this.first, high = this.last;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.time(middle) <= time) low = middle; else high = middle - 1;
    }
    return low;
  }

  /// A row for each message that an event sent in vain.
  losses(event) {
    const lane = name => this.data.lanes.findIndex(lane => lane.name === name);
    return this.notes(event).map(note => note.match(lossPattern)).filter(match => match)
      .map(([, note, from, to, label]) => ({ kind: "lost", event, sent: event, time: this.time(event), note, label,
        from: lane(from), lane: lane(to) })).filter(row => row.from >= 0 && row.lane >= 0);
  }

  /// An event as a row of a diagram, like those of a story.
  row(event) {
    const from = this.data.sender.charCodeAt(event - this.first) - 49, lane = this.lane(event);
    const own = lane == null ? null : this.data.lanes[lane].name + " ";
    const notes = this.notes(event).filter(note => !note.startsWith("mark: ") && !lossPattern.test(note))
      .map(note => own && note.startsWith(own) ? note.slice(own.length) : note);
    const row = { event, lane, time: this.time(event), label: this.text(event), note: notes.join("; "),
      kind: { w: "fault", t: "timer", x: "lost", e: "step" }[this.kind(event)],
      isViolation: event === this.data.violation };
    if (from < 0) return row;
    const sent = this.cause(event);
    return { ...row, from, sent,
      kind: row.kind === "lost" ? "lost" : "message", label: row.label.replace(/^\S+ -> \S+ +/, "") };
  }
}
