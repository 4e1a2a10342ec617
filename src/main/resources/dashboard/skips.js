/* The part of a job's dialog that explains the gaps between its runs. */
import { el, mark, say } from "./dom.js";
import { at, local, moment } from "./times.js";
import { whySkipped } from "./words.js";

/**
 * @typedef {object} Period
 * @property {string} reason
 * @property {boolean} queued
 * @property {string} from
 * @property {string} to
 * @property {number} triggers
 * @property {boolean} approximate
 */

/**
 * @typedef {object} JobReport
 * @property {Period[]} skipPeriods newest first
 * @property {number} skipPeriodsOmitted
 * @property {string | null} skipPeriodsCompleteSince
 */

/** @typedef {{since: string, until: string, partial: string[], indexers: JobReport[]}} Report /api/contention for one job */

/**
 * @typedef {object} Activity
 * @property {boolean} [enabled]
 * @property {import("./runpage.js").Run[]} runs
 * @property {number} reportOutdatedAt a report that ends before this time may lack a period
 * @property {import("./contention.js").JobEvent} [lastUnusualSkip]
 */

/** @typedef {import("./schedule.js").Job & Activity} Job */

const UNFOLDED_PER_REASON = 5;

/** @type {Record<string, string>} */
const SKIPPED = {
  "paused": "The job was paused",
  "disabled": "The job was disabled",
  "held": "The previous run was still in progress",
  "holder-vanished": "The previous run held the lock, and its node died",
  "foreign-holder": "An external program held the lock",
  "revoked": "A cancelled run was still stopping",
  "unavailable": "A node could not reach the lock stores",
  "draining": "The node was shutting down",
  "not-eligible": "No node that may run the job accepted it",
  "given-up": "An interrupted run was not repeated",
};

/** @type {Record<string, string>} */
const QUEUED = {
  "deployment": "A deployment was in progress",
  "group": "The job's group was busy",
  "held": "Another run or program held the lock",
  "nodes": "The job waited for a node that may run it",
  "max-runs": "The node had reached maxRuns",
  "draining": SKIPPED.draining,
  "recovery": "A lock store was recovering",
  "store": "A lock store was down",
};

export class SkipPeriods {
  /** @type {Period[]} */
  #periods = [];
  /** @type {Report | null} */
  #report = null;
  /** @type {Job | null} */
  #job = null;
  #expanded = false;
  #list = el("ol", { class: "skip-periods" });
  #note = el("p", { class: "sub", text: "Loading…" });
  #more = el("button", { type: "button", class: "quiet", hidden: true, onclick: () => this.#toggle() });
  node = el("section", { id: "skips" }, el("h3", { text: "Skipped and delayed runs" }), this.#list, this.#more, this.#note);

  /** @param {Report} report */
  show(report) {
    this.#periods = report.indexers[0]?.skipPeriods ?? [];
    this.#note.className = "sub";
    this.#report = report;
    this.#drawNote();
    this.#draw();
  }

  /** @param {Job} job */
  update(job) {
    this.#job = job;
    this.#drawNote();
  }

  /** @param {string} message */
  showFailure(message) {
    this.#report = null;
    this.#note.className = "error note";
    say(this.#note, `The skips and recommendations could not be loaded: ${message}`);
  }

  #toggle() {
    this.#expanded = !this.#expanded;
    this.#draw();
  }

  #drawNote() {
    if (this.#report && this.#job) say(this.#note, noteText(this.#report, this.#job));
  }

  #draw() {
    const all = this.#periods;
    const unfolded = all.filter((period) => all.filter(({ reason }) => reason === period.reason).indexOf(period) < UNFOLDED_PER_REASON);
    this.#list.replaceChildren(...(this.#expanded ? all : unfolded).map(item));
    this.#more.hidden = unfolded.length === all.length;
    mark(this.#more, "aria-expanded", this.#expanded);
    say(this.#more, this.#expanded ? "Show less" : `Show ${all.length - unfolded.length} more`);
  }
}

/** @param {Period} period */
function item(period) {
  const { reason, queued, triggers, approximate } = period;
  const count = `${triggers.toLocaleString("en")} ${triggers === 1 ? "trigger" : "triggers"} ${queued ? "waited" : "skipped"}`;
  return el(
    "li",
    { "data-reason": reason },
    el("span", { class: "num", text: timeText(period) }),
    el("span", { text: (queued ? QUEUED : SKIPPED)[reason] ?? reason }),
    el("span", { class: "muted", text: approximate ? `at least ${count}` : count }),
  );
}

/** @param {Period} period */
function timeText({ from, to, approximate }) {
  const first = moment(at(from));
  const last = moment(at(to));
  if (approximate) return `between ${first} and ${last}`;
  return first === last ? first : `${first} to ${last}`;
}

/**
 * @param {Report} report
 * @param {Job} job
 */
function noteText({ since, until, partial, indexers }, job) {
  if (indexers.length === 0) return "The node that responded does not report past skips of this job.";
  const { skipPeriods, skipPeriodsOmitted, skipPeriodsCompleteSince } = indexers[0];
  const sentences = [];
  if (job.reportOutdatedAt > at(until)) {
    sentences.push(updatingText(job, at(until)));
  } else {
    if (skipPeriods.length === 0) sentences.push("None recorded.");
    if (skipPeriodsCompleteSince) sentences.push(`Covers the 24 hours until ${moment(at(until))}.`);
  }
  if (skipPeriodsOmitted) sentences.push(`Older periods not listed: ${skipPeriodsOmitted.toLocaleString("en")}.`);
  if (mayUseExec(job)) sentences.push("Skipped and delayed calls of exec are recorded only during a pause.");
  if (job.enabled === false) sentences.push("The schedule slots of a disabled job are not recorded.");
  if (!skipPeriodsCompleteSince) {
    sentences.push(`The history is partial. ${local(partial.join("; ")).replace(/^./, (first) => first.toUpperCase())}.`);
  } else if (at(skipPeriodsCompleteSince) > at(since)) {
    sentences.push(`The history before ${moment(at(skipPeriodsCompleteSince))} is partial, so earlier periods may be missing or approximate.`);
  }
  return sentences.join(" ");
}

/**
 * A node with a long history caches its report for many seconds, so the live event explains the gap until then.
 * @param {Job} job
 * @param {number} coveredUntil
 */
function updatingText({ lastUnusualSkip: skip }, coveredUntil) {
  if (!skip || at(skip.at) <= coveredUntil) return "Updating…";
  return `Skipped at ${moment(at(skip.at))}: ${whySkipped(skip)}. Updating…`;
}

/** @param {Job} job */
function mayUseExec({ runs, lock, expectSchedules = [] }) {
  if (runs.length > 0) return runs.some(({ source }) => source?.startsWith("exec"));
  return lock?.startable === false || expectSchedules.length > 0;
}
