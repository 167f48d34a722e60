const part = "\u001F";
const hues = [210, 40, 140, 310, 180, 15, 85, 260];

/// An entry in the few letters that a cell has room for; long numbers differ at their end.
const compact = text => /^\d{6,}$/.test(text) ? "…" + text.slice(-3)
  : text.replace(/^(write|set) /, "").replace(/\bkey /g, "k").replaceAll(" = ", "=");

/// Logs aligned by index, facts and rows side by side, and a tree of fields for what has no view.
class States {
  constructor(data) {
    this.data = data;
    data.stateEvent.forEach((_, place) => { if (place) data.stateEvent[place] += data.stateEvent[place - 1]; });
    this.thorough = new Set(data.story ? data.story.rows.map(row => row.event) : []);
    this.opened = new Map();
    // Colours go by the rank of a term among those with entries, so that neighbours in a log differ.
    const entries = data.stateValue.filter((value, place) =>
      value >= 0 && data.texts[data.stateField[place]].startsWith("entry"));
    this.terms = unique(entries.map(value => data.texts[value].split(part)[0])).sort((a, b) => a - b);
  }

  has(event) {
    return this.data.stateRange.length > 0
      && (this.thorough.has(event) || event >= this.data.stateRange[0] && event <= this.data.stateRange[1]);
  }

  /// The nodes after an event. Each value has what it was before, if that event changed it.
  at(event) {
    const { stateEvent, stateLane, stateField, stateValue, texts, lanes } = this.data, nodes = [];
    for (let place = 0; place < stateEvent.length && stateEvent[place] <= event; place++) {
      const lane = stateLane[place], key = texts[stateField[place]], text = texts[stateValue[place]] ?? null;
      const { values } = nodes[lane] ??= { ...lanes[lane], lane, values: new Map() };
      if (stateEvent[place] === event) values.set(key, { text, isNew: true, old: values.get(key)?.text });
      else if (text == null) values.delete(key);
      else values.set(key, { text });
    }
    // Clients are looked at only in the events of the story.
    return nodes.filter(node => node.role !== "client" || this.thorough.has(event));
  }

  named(node, kind) {
    return [...node.values.keys()].filter(key => key.startsWith(kind + part))
      .map(key => key.slice(kind.length + 1));
  }

  render({ event, lane, label, note }, width) {
    if (!this.has(event)) {
      const [from, to] = this.data.stateRange;
      return [make("p", { class: "dim" }, `State is kept for the story and for events #${from} to #${to}. `
        + "orrery study shows it at any event.")];
    }
    const nodes = this.at(event), viewed = nodes.filter(node => node.values.has("role"));
    const roles = unique(viewed.map(node => node.role)).map(role => viewed.filter(node => node.role === role));
    const stores = viewed.filter(node => this.named(node, "row").length);
    const parts = [
      ...this.logs(viewed).map(log => ({
        nodes: log.nodes, element: this.log(log, width), isNamed: `${label} ${note}`.includes(log.name),
        isNew: log.nodes.some(node => this.changes(node, log.name).length) })),
      { nodes: stores, element: this.table("data", stores, "row"), isNew: this.isNew(stores, "row") },
      ...roles.map(role => ({ nodes: role, element: this.table(role[0].role, role, "fact") })),
      ...nodes.filter(node => !node.values.has("role") || this.thorough.has(event)).map(node =>
        ({ nodes: viewed.includes(node) ? [] : [node], element: this.tree(node, node.lane === lane) })),
    ];
    // What the event changed comes first, then the log that it names, then what else its node has.
    const isActor = node => node.lane === lane && (node.role !== "client" || !viewed.length);
    const rank = ({ nodes, isNew, isNamed }) => isNew ? 0 : isNamed ? 1 : nodes.some(isActor) ? 2 : 3;
    return parts.sort((a, b) => rank(a) - rank(b)).map(({ element }) => element).filter(element => element);
  }

  isNew(nodes, kind) {
    return nodes.some(node => this.named(node, kind).some(name => node.values.get(kind + part + name).isNew));
  }

  title(node) {
    const status = node.values.get("status")?.text;
    return [make("b", {}, node.name), status !== "up" && make("em", { class: "status" }, status)];
  }

  isDown(node) { return node.values.get("status")?.text === "down" && "gone"; }

  value(value) {
    if (!value?.isNew) return [value?.text ?? ""];
    return [value.old != null && make("del", {}, value.old), " ", make("ins", {}, value.text ?? "none")];
  }

  table(title, nodes, kind) {
    if (!nodes.length) return null;
    const names = unique(nodes.flatMap(node => this.named(node, kind)));
    if (kind === "row") names.sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
    const row = (name, key) => make("tr", {}, make("th", {}, name),
      nodes.map(node => make("td", { class: this.isDown(node) || null }, this.value(node.values.get(key)))));
    const heads = nodes.map(node =>
      make("th", {}, this.title(node), kind === "row" && make("small", {}, node.role)));
    return make("table", { class: "facts" }, make("tr", {}, make("th", { class: "what" }, title), heads),
      kind === "fact" && row("role", "role"), names.map(name => row(name, kind + part + name)));
  }

  /// The logs that have entries, each with the nodes of its replicas.
  logs(nodes) {
    const logs = new Map();
    for (const node of nodes) {
      for (const name of this.named(node, "log").filter(name => node.values.get("log" + part + name).text)) {
        const key = node.group + part + name;
        if (!logs.has(key)) logs.set(key, { name, nodes: [] });
        logs.get(key).nodes.push(node);
      }
    }
    return [...logs.values()].filter(({ name, nodes }) => nodes.some(node =>
      this.replica(node, name).end > this.replica(node, name).start || this.changes(node, name).length));
  }

  replica(node, name) {
    const value = node.values.get("log" + part + name), fields = value.text.split(part);
    const [start, end, committed, synced] = fields.slice(0, 4).map(field => field === "" ? null : Number(field));
    const old = value.old?.split(part) ?? fields;
    const entry = index => node.values.get(["entry", name, index].join(part));
    return { node, start, end, committed, synced, entry, status: fields[4], oldStatus: old[4],
      isCommitNew: old[2] !== fields[2] };
  }

  /// The indices of the entries that the event changed.
  changes(node, name) {
    const prefix = "entry" + part + name + part, found = [];
    node.values.forEach((value, key) => {
      if (value.isNew && key.startsWith(prefix)) found.push({ index: Number(key.slice(prefix.length)), ...value });
    });
    return found.sort((a, b) => a.index - b.index);
  }

  /// As many indices as fit, around the ends, commit marks and changes; null stands for those left out.
  columns(replicas, changes, most) {
    const marks = [...replicas.flatMap(({ end, committed }) => [end - 1, committed ?? end - 1]),
      ...changes.flatMap(all => all.length ? [all[0].index, all.at(-1).index] : [])];
    const exists = index => replicas.some(({ start, end }) => index >= start && index < end)
      || changes.some(all => all.some(change => change.index === index));
    let columns = [];
    for (let radius = 0; radius <= most; radius++) {
      const around = marks.flatMap(mark => Array.from({ length: 2 * radius + 1 }, (_, at) => mark - radius + at));
      const next = unique(around).filter(exists).sort((a, b) => a - b)
        .flatMap((index, place, all) => place && all[place - 1] + 1 < index ? [null, index] : [index]);
      if (radius && next.length > most) break;
      columns = next;
    }
    return columns;
  }

  cell(replica, index) {
    if (index == null) return make("td", { class: "skip" }, "…");
    const value = replica.entry(index), isKept = index >= replica.start && index < replica.end;
    const isRemoved = value?.isNew && value.text == null, content = isRemoved ? value.old : isKept && value?.text;
    const mark = index === replica.committed && (replica.isCommitNew ? "commit moved" : "commit");
    if (!content) {
      return make("td", { class: mark || null, title: isKept ? "missing, or too old for this page" : null },
        isKept ? "·" : "");
    }
    const [term, text] = content.split(part), isOpen = replica.committed != null && index > replica.committed;
    const isUnsynced = !isRemoved && replica.synced != null && index > replica.synced;
    const title = classes(`${index}: ${text}`, term && `(term or epoch ${term})`, isRemoved && "removed",
      isOpen && "uncommitted", isUnsynced && "unsynced");
    return make("td", { class: mark || null, title }, make("span", {
      style: `--hue:${hues[this.terms.indexOf(term) % hues.length]}`,
      class: classes(isOpen && "open", isUnsynced && "unsynced", isRemoved ? "removed" : value.isNew && "new") },
      make("b", {}, term || compact(text)), term && make("small", {}, compact(text))));
  }

  log({ name, nodes }, width) {
    const replicas = nodes.map(node => this.replica(node, name));
    const changes = nodes.map(node => this.changes(node, name));
    const columns = this.columns(replicas, changes, Math.max(4, Math.floor((width - 175) / 47)));
    const heads = columns.map(index => {
      const kept = replicas.filter(({ start, end }) => index != null && index >= start && index < end);
      const differ = unique(kept.map(replica => replica.entry(index)?.text).filter(text => text)).length > 1;
      return make("th", differ ? { class: "differs", title: "the replicas differ" } : {}, index, differ && "≠");
    });
    const rows = replicas.map(replica => make("tr", { class: this.isDown(replica.node) || null },
      make("th", {}, this.title(replica.node), " ",
        replica.status === replica.oldStatus ? replica.status : make("ins", { title: "was: " + replica.oldStatus },
          replica.status)), columns.map(index => this.cell(replica, index))));
    const said = changes.flatMap((all, place) => [["removed", all.filter(change => change.text == null)],
      ["wrote", all.filter(change => change.text != null)]].filter(([, some]) => some.length).map(([verb, some]) =>
        `${nodes[place].name} ${verb} ${some.length > 3 ? `${some[0].index} to ${some.at(-1).index}`
          : some.map(({ index, text, old }) => `${index} (${(text ?? old).split(part)[1]})`).join(", ")}`));
    return make("div", {}, make("table", { class: "log" },
      make("tr", {}, make("th", { class: "what" }, name), heads), rows),
      said.length > 0 && make("p", { class: "changed" }, said.join("; ")));
  }

  /// The fields of a node. What changed is unfolded, unless the reader has chosen otherwise.
  tree(node, isActor) {
    const root = { children: new Map() }, hasView = node.values.has("role");
    for (const path of this.named(node, "field")) {
      const value = node.values.get("field" + part + path);
      let branch = root;
      for (const name of path.split(part)) {
        branch.isNew ||= value.isNew;
        if (!branch.children.has(name)) branch.children.set(name, { children: new Map() });
        branch = branch.children.get(name);
      }
      branch.value = value;
    }
    const fold = (key, summary, branch, isOpen) => {
      const children = [...branch.children].sort(([a], [b]) => (b === "not listed") - (a === "not listed"));
      const items = children.map(([name, child]) => {
        const value = child.value && [": ", this.value(child.value)];
        return child.children.size ? fold(key + part + name, [make("i", {}, name), value], child, child.isNew)
          : make("div", {}, make("i", {}, name), value);
      });
      const onclick = click => this.opened.set(key, !click.currentTarget.parentNode.open);
      const open = (this.opened.get(key) ?? isOpen) ? "" : null;
      return make("details", { open, class: branch.isNew ? "new" : null },
        make("summary", { onclick }, summary), items);
    };
    return root.children.size > 0 && make("div", { class: classes("tree", this.isDown(node)) },
      fold(node.name, [this.title(node), ` ${node.role}, all fields`], root, isActor && !hasView));
  }

  /// What the cells of a log mean.
  static get legend() {
    const item = (text, kind, mark) => make("span", {}, make("u", { class: classes("cell", mark) },
      make("span", { class: kind, style: "--hue:210" })), text);
    return make("p", { class: "legend" },
      item("term or epoch"), item("commit mark", "", "commit"),
      item("uncommitted", "open"), item("unsynced", "open unsynced"), item("new", "new"),
      item("removed", "removed"));
  }
}
