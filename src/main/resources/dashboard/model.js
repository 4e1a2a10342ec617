/* What the page knows. Filled from the overview, then from events; nothing here touches the document. */
import { outdatesReport, reportedFrom } from "./contention.js";
import { at } from "./times.js";
import { closeFollowed, fold, foldCancellations, foldStored } from "./runs.js";

const MOST_RUNS = 30000;
const STRIP = 20;

export class Model {
  indexers = new Map();
  runs = new Map();
  stores = new Map();
  sights = new Map(); // store → node → the event of its last turn
  nodes = new Map(); // node → when it was last heard of
  outages = []; // {store, node, from, to}
  verdicts = new Map();
  groups = new Map(); // group → its lock
  node = "";
  skew = 0;
  programs = []; // who holds locks that are no indexers'
  servers = []; // {node, version, goneSince}; empty if unknown
  problems = [];
  silences = [];
  deploymentWaitingOn = null;
  configuration = ""; // the node's hash
  partial = []; // why not all of the last 24 hours is known
  hoursFrom = 0;
  since = 0;

  /** The server's time. */
  now() {
    return Date.now() + this.skew;
  }

  overview(answer) {
    this.skew = at(answer.at) - Date.now();
    this.since = at(answer.until);
    this.node = answer.node;
    this.partial = answer.partial;
    this.hoursFrom = at(answer.hoursFrom);
    const before = this.indexers;
    this.indexers = new Map();
    for (const each of answer.indexers) {
      const known = before.get(each.indexer) ?? { lock: null, heardAt: 0, reportOutdatedAt: at(answer.at), queued: [], runs: [], problems: [] };
      this.indexers.set(each.indexer, { ...known, ...each, id: each.indexer, removed: Boolean(each.removed), moved: 0 });
    }
    this.past(answer.indexers.flatMap((each) => each.events));
  }

  locks(answer) {
    for (const store of answer.stores) this.stores.set(store.store, store);
    for (const group of answer.groups ?? []) this.groups.set(group.group, group);
    this.programs = answer.programs;
    for (const { indexer, restartWaitMs } of answer.locks) {
      const job = this.indexers.get(indexer);
      if (job) job.restartWaitEnd = restartWaitMs ? at(answer.at) + restartWaitMs : 0;
    }
  }

  /**
   * Whether a store has returned since an overview was read.
   * @param {{since: number, partial: string[]}} overview
   */
  hasRecoveredSince({ since, partial }) {
    const stores = [...this.stores.values()];
    if (stores.some((store) => store.answers && at(store.since) > since)) return true;
    // The node's connection for the history can return later than the one for locks.
    const redis = stores.filter(({ store }) => store.startsWith("redis"));
    return redis.every((store) => store.answers) && redis.some((store) => this.now() - at(store.since) < 60000) && partial.some((why) => why.startsWith("Redis is unavailable"));
  }

  /** Whether a status shows that the node has reloaded its jobs. */
  isOutdatedBy(status) {
    return status.configuration !== this.configuration || status.indexers.length !== this.indexers.size;
  }

  /** Applies the node's status, and returns the names of the jobs to redraw. */
  status(answer, receivedAt = Date.now()) {
    this.configuration = answer.configuration;
    this.problems = answer.problems;
    this.silences = answer.silences ?? [];
    this.deploymentWaitingOn = answer.deploymentWaitingOn;
    const gone = Object.entries(answer.gone ?? {}).map(([node, goneSince]) => ({ node, goneSince }));
    this.servers = [...gone, ...(answer.nodes ?? [])];
    const problems = Map.groupBy(answer.problems, (problem) => problem.subject);
    for (const lock of answer.indexers) {
      const indexer = this.indexers.get(lock.indexer);
      if (!indexer) continue;
      indexer.problems = problems.get(indexer.id) ?? [];
      indexer.silence = this.silences.find(({ subject }) => subject === indexer.id);
      indexer.usualMs = lock.usualMs;
      // A reload can change it without changing the hash.
      indexer.description = lock.description;
      indexer.removed = Boolean(lock.removed);
      const lookedAt = receivedAt - (lock.ageMs ?? 0);
      // A read from before the last event would undo that event.
      if (indexer.lock && lookedAt < indexer.heardAt) continue;
      indexer.lock = { ...lock, lookedAt };
      indexer.pauseEnd = lock.paused ? at(answer.at) - (lock.ageMs ?? 0) + lock.paused.remainingMs : 0;
      for (const run of indexer.runs) run.unconfirmed = lock.held === null;
      if (lock.held === false && !lock.waiting) indexer.queued = [];
      foldStored(this.runs, lock, indexer.runs);
    }
    this.#forget();
    this.#strips();
    return this.indexers.keys();
  }

  /** Takes in events of the past, the newest first. */
  past(events) {
    for (const event of [...events].reverse()) {
      fold(this.runs, event);
      this.#store(event);
      this.#node(event);
    }
    foldCancellations(this.runs, events);
    closeFollowed(this.runs);
    this.#forget();
    this.#strips();
  }

  #strips() {
    const runs = Map.groupBy([...this.runs.values()].filter((run) => !run.scope).sort((a, b) => b.start - a.start), (run) => run.indexer);
    for (const indexer of this.indexers.values()) {
      indexer.runs = (runs.get(indexer.id) ?? []).slice(0, STRIP);
    }
  }

  /** Takes in one event as it comes; true when it is news. */
  event(event) {
    this.#store(event);
    this.#node(event);
    const run = fold(this.runs, event);
    if (event.event === "lock-won") closeFollowed(this.runs, event.indexer);
    this.#forget();
    const indexer = this.indexers.get(event.indexer);
    // The next status shows which jobs an exec of several jobs has locked.
    if (indexer && !event.scope) this.#indexer(indexer, event, run);
    return indexer;
  }

  #indexer(indexer, event, run) {
    const present = indexer.lock ?? {};
    indexer.heardAt = Date.now();
    if (outdatesReport(event, indexer)) {
      indexer.reportOutdatedAt = reportedFrom(event);
      if (event.event === "skipped") indexer.lastUnusualSkip = event;
    }
    switch (event.event) {
      case "lock-won":
        indexer.lock = { ...present, held: true, holder: event.node, holderOwner: event.owner, remainingMs: event.ttlMs, intoRunMs: 0, lookedAt: Date.now(), waiting: null, alive: true, stopping: false, state: "running", blockedBy: null };
        indexer.queued = [];
        this.#strip(indexer, run);
        break;
      case "released":
        indexer.lock = { ...present, held: false, holder: null, holderOwner: null, remainingMs: null, blockedBy: null };
        this.#strip(indexer, run);
        break;
      case "lock-lost":
        indexer.lock = { ...present, held: false, holder: null, holderOwner: null, remainingMs: null };
        break;
      case "queued":
        indexer.queued = [...indexer.queued.filter((each) => each.node !== event.node), event];
        break;
      case "skipped":
        this.#skip(indexer, event);
        break;
    }
  }

  #strip(indexer, run) {
    if (run && !indexer.runs.includes(run)) indexer.runs = [run, ...indexer.runs].slice(0, STRIP);
  }

  #skip(indexer, event) {
    if (at(event.at) <= this.since) return; // The overview has counted it.
    const hour = Math.floor((at(event.at) - this.hoursFrom) / 3600000);
    while (hour >= indexer.skips.length + (indexer.moved ?? 0)) {
      indexer.skips = [...indexer.skips.slice(1), 0];
      indexer.moved = (indexer.moved ?? 0) + 1;
    }
    const place = hour - (indexer.moved ?? 0);
    if (place >= 0) indexer.skips[place] += 1;
    indexer.lastSkip = event;
  }

  #store(event) {
    if (event.event !== "store-down" && event.event !== "store-up") return;
    const nodes = this.sights.get(event.store) ?? new Map();
    this.sights.set(event.store, nodes);
    const before = nodes.get(event.node);
    if (before && at(before.at) >= at(event.at)) return;
    nodes.set(event.node, event);
    const open = this.outages.find((outage) => outage.store === event.store && outage.node === event.node && outage.to === null);
    if (event.event === "store-up" && open) open.to = at(event.at);
    else if (event.event === "store-down" && !open) this.outages.push({ store: event.store, node: event.node, from: at(event.at), to: null });
    if (event.node === this.node) this.stores.set(event.store, { ...this.stores.get(event.store), store: event.store, answers: event.event === "store-up", since: event.at, error: event.error ?? null });
  }

  #node(event) {
    if (event.node) this.nodes.set(event.node, Math.max(this.nodes.get(event.node) ?? 0, at(event.at)));
  }

  #forget() {
    while (this.runs.size > MOST_RUNS) this.runs.delete(this.runs.keys().next().value);
  }
}
