/* A job's runs in its dialog: the record from /api/runs, with the runs that the page has seen since. */
import * as ask from "./api.js";
import { durations } from "./charts.js";
import { el, say } from "./dom.js";
import { toRun } from "./links.js";
import { drawTable } from "./runstable.js";
import { runName } from "./scope.js";
import { at, dateAndTime, length, local, moment } from "./times.js";
import { counts, isUnknown, kind, mysqlOnly, outcome, sender } from "./words.js";

const FIRST_ROWS = 10;
const RETRY_AFTER_MS = 3000;
/** A node adds the results of an outage only some time after it has ended. */
const RELOAD_AFTER_MS = 60000;
const HEADS = ["Started", "Result", "Duration", "Node", "Trigger"];
/** @type {Record<string, string>} */
const BADGES = { succeeded: "ok", failed: "failed", running: "running", cut: "unknown" };

/**
 * @typedef {import("./runpage.js").Run & {cancelledBy?: string | null, unconfirmed?: boolean, unreported?: boolean, takenOver?: boolean, stores?: string[]}} Run
 * @typedef {{at: string, source: string, triggerId: string | null, pausedBy: string | null, pauseReason: string | null}} Dropped
 * @typedef {Run & {startedAt: string, endedAt?: string, state: string, repeatedBy: string | null, cancelled: boolean}} Listed
 */

export class JobRecord {
  /** @type {Map<string, Run>} */
  #runs = new Map();
  /** @type {Dropped[]} */
  #dropped = [];
  /** @type {Run[]} */
  #live = [];
  /** @type {number | undefined} */
  #usualMs;
  /** @type {{node: HTMLElement, destroy: () => void} | undefined} */
  #chart;
  #charted = "";
  #loadedFor = "";
  #nextLoadAt = 0;
  #reloadAt = 0;
  #showsAll = false;
  #closed = false;
  #summary = el("p", { class: "sub record-summary", text: "Loading…" });
  #caveat = el("p", { class: "muted record-caveat" });
  #chartBox = el("div");
  #table = el("div", { "class": "scroll", "tabindex": 0, "role": "region", "aria-label": "Runs" });
  #more = el("button", { type: "button", class: "quiet", hidden: true, onclick: () => this.#toggle() });

  /**
   * @param {import("./model.js").Model} model
   * @param {string} job
   */
  constructor(model, job) {
    this.model = model;
    this.job = job;
    this.node = el("section", { id: "record" }, el("h3", { text: "Runs" }), this.#summary, this.#chartBox, this.#table, this.#more, this.#caveat);
  }

  /**
   * Call when the job's runs may have changed.
   * @param {Run[]} live the runs that the model knows
   * @param {number | undefined} usualMs
   */
  draw(live, usualMs) {
    this.#live = live;
    this.#usualMs = usualMs;
    this.#draw();
  }

  /**
   * Loads the record if it may be outdated. The node reads the whole history for it, so a run causes no reload.
   * @param {string} version changes when the record may have changed in a way that the model's runs do not show
   */
  async update(version) {
    const now = Date.now();
    if (now < this.#nextLoadAt || (version === this.#loadedFor && now < this.#reloadAt)) return;
    this.#nextLoadAt = Infinity;
    try {
      const list = await ask.runs(this.job);
      /** @type {Listed[]} */
      const listed = list.runs;
      this.#runs = new Map(listed.map((run) => [run.runId, fromList(run)]));
      this.#dropped = list.dropped;
      this.#loadedFor = version;
      this.#reloadAt = Date.now() + RELOAD_AFTER_MS;
      say(this.#caveat, local(list.partial ?? ""));
    } catch (failure) {
      say(this.#caveat, `Earlier runs could not be loaded: ${/** @type {Error} */ (failure).message}`);
    }
    this.#nextLoadAt = Date.now() + RETRY_AFTER_MS;
    if (!this.#closed) this.#draw();
  }

  close() {
    this.#closed = true;
    this.#chart?.destroy();
  }

  #toggle() {
    this.#showsAll = !this.#showsAll;
    this.#draw();
  }

  #draw() {
    for (const run of this.#live) {
      // The events have more details than the record, but the page may have missed a run's end.
      const listed = this.#runs.get(run.runId);
      const isNews = !listed?.outcome || (listed.outcome === "abandoned" && run.outcome);
      if (isNews || (listed.outcome === run.outcome && !run.stored)) this.#runs.set(run.runId, run);
    }
    const runs = [...this.#runs.values()].sort((a, b) => b.start - a.start);
    if (this.#nextLoadAt > 0) say(this.#summary, summary(runs, this.#dropped));
    this.#drawChart(runs.filter(isJobResult));
    const entries = [
      ...runs.map((run) => ({ time: run.start, row: () => runRow(run, this.model.now()) })),
      ...this.#dropped.map((drop) => ({ time: at(drop.at), row: () => droppedRow(drop) })),
    ].sort((a, b) => b.time - a.time);
    this.#table.hidden = entries.length === 0;
    drawTable(this.#table, HEADS, entries.slice(0, this.#showsAll ? Infinity : FIRST_ROWS).map((entry) => entry.row()));
    this.#more.hidden = entries.length <= FIRST_ROWS;
    say(this.#more, this.#showsAll ? `Show only the last ${FIRST_ROWS}` : `Show all ${entries.length}`);
  }

  /** @param {Run[]} runs */
  #drawChart(runs) {
    const ended = runs.filter((run) => ["succeeded", "failed"].includes(kind(run)) && Number.isFinite(run.durationMs));
    const charted = `${ended.length} ${ended[0]?.runId} ${this.#usualMs}`;
    if (charted === this.#charted) return;
    this.#charted = charted;
    this.#chart?.destroy();
    this.#chart = ended.length > 0 ? durations(ended, this.#usualMs) : undefined;
    this.#chartBox.replaceChildren(...(this.#chart ? [this.#chart.node] : []));
  }
}

/**
 * The source of a socket lock is "exec PROGRAM".
 * @param {Run} run
 */
const isJobResult = (run) => !run.scope && !(run.source?.startsWith("exec ") && !run.triggerId);

/**
 * Gives a run of the list the shape of the model's runs, so that both are described in the same words.
 * @param {Listed} listed
 * @returns {Run}
 */
function fromList(listed) {
  const run = { ...listed, start: at(listed.startedAt), end: listed.endedAt ? at(listed.endedAt) : null, outcome: listed.outcome ?? null, stores: [] };
  if (listed.cancelled) return { ...run, outcome: "lock-lost", detail: "revoked" };
  if (listed.state === "lost") return { ...run, outcome: "abandoned", takenOver: Boolean(listed.repeatedBy), unreported: true };
  return { ...run, unconfirmed: listed.state === "unknown" };
}

/**
 * @param {Run[]} runs newest first
 * @param {Dropped[]} dropped
 */
function summary(runs, dropped) {
  const results = runs.filter(isJobResult);
  const oldest = results.at(-1);
  const drops = dropped.length > 0 ? ` ${dropped.length} dropped by a pause.` : "";
  return oldest ? `Since ${dateAndTime(oldest.start)}: ${counts(results)}.${drops}` : `No run is recorded.${drops}`;
}

/**
 * @param {Run} run
 * @param {number} now
 */
function runRow(run, now) {
  const elapsed = kind(run) === "running" && !isUnknown(run) ? now - run.start : NaN;
  const took = run.durationMs ?? elapsed;
  const result = isJobResult(run) ? outcome(run) : `${run.scope ? runName(run) : "socket lock"}: ${outcome(run)}`;
  return el("tr", { "data-run": run.runId },
    el("td", {}, el("a", { href: toRun(run), text: moment(run.start) })),
    el("td", {}, el("span", { "class": "badge", "data-state": isUnknown(run) ? "unknown" : BADGES[kind(run)], "text": result })),
    el("td", { text: Number.isFinite(took) ? length(took) : "–" }),
    el("td", { text: mysqlOnly(run) ? `${run.node} (MySQL only)` : run.node }),
    el("td", { text: sender(run), title: run.triggerId ?? run.slot }));
}

/** @param {Dropped} drop */
function droppedRow({ at: time, pausedBy, pauseReason }) {
  const why = `paused${pausedBy ? ` by ${pausedBy}` : ""}${pauseReason ? `: ${pauseReason}` : ""}`;
  return el("tr", { "data-run": `dropped at ${time}` },
    el("td", { text: moment(at(time)) }),
    el("td", { colspan: HEADS.length - 1 }, el("span", { "class": "badge", "data-state": "paused", "text": "dropped" }), ` ${why}`));
}
