/* Selects jobs by text and by the counts beside the list's heading. */
import { el, mark, required, say } from "./dom.js";
import { has, isDisabled, isFailing, state } from "./state.js";

/** @typedef {import("./order.js").Job} Job */

const TEXT_FILTER_ABOVE = 12;

/**
 * The short-lived states come last, so that their counts do not push the others aside.
 * @type {Record<string, (job: Job) => boolean>}
 */
const COUNTED = {
  failing: isFailing,
  hung: (job) => has(job, "hung"),
  overdue: (job) => has(job, "overdue"),
  paused: (job) => Boolean(job.lock?.paused),
  disabled: isDisabled,
  running: (job) => ["running", "silent"].includes(state(job)),
  waiting: (job) => state(job) === "waiting",
  locked: (job) => ["locked", "foreign"].includes(state(job)),
};

/**
 * The states whose badge has a different word.
 * @type {Record<string, string>}
 */
const BADGES = { ok: "idle", failed: "", silent: "held", revoked: "stopping", foreign: "locked externally" };

export class Filters {
  #selected = "";
  #input = /** @type {HTMLInputElement} */ (required("filter"));
  #total = countButton("total", () => this.#clear());
  #counts = new Map(Object.keys(COUNTED).map((name) => [name, countButton(name, () => this.#toggle(name))]));

  /** @param {() => void} changed */
  constructor(changed) {
    this.changed = changed;
    this.#input.addEventListener("input", changed);
    required("clear-filters").addEventListener("click", () => this.#clear());
    required("counts").append(this.#total, ...this.#counts.values());
  }

  isActive() {
    return Boolean(this.#selected || this.#text());
  }

  /**
   * Draws the counts, and returns the jobs to list. Each count is the number of rows that its button shows.
   * @param {Job[]} jobs
   */
  apply(jobs) {
    const text = this.#text();
    const matching = text ? jobs.filter((job) => searchText(job).includes(text)) : jobs;
    this.#input.hidden = jobs.length <= TEXT_FILTER_ABOVE && !text && this.#input !== document.activeElement;
    this.#total.hidden = false;
    say(this.#total, `${jobs.length} total`);
    mark(this.#total, "aria-pressed", !this.isActive());
    for (const [name, button] of this.#counts) {
      const count = matching.filter(COUNTED[name]).length;
      const isSelected = name === this.#selected;
      button.hidden = count === 0 && !isSelected && button !== document.activeElement;
      say(button, button.hidden ? "" : `${count} ${name}`);
      mark(button, "aria-pressed", isSelected);
    }
    return this.#selected ? matching.filter(COUNTED[this.#selected]) : matching;
  }

  #text() {
    return this.#input.value.trim().toLowerCase();
  }

  /** @param {string} name */
  #toggle(name) {
    this.#selected = name === this.#selected ? "" : name;
    this.changed();
  }

  #clear() {
    this.#selected = "";
    this.#input.value = "";
    this.changed();
  }
}

/**
 * @param {string} name
 * @param {() => void} onclick
 * @returns {HTMLButtonElement}
 */
function countButton(name, onclick) {
  return el("button", { "type": "button", "class": "quiet", "data-count": name, "hidden": true, onclick });
}

/** @param {Job} job */
function searchText(job) {
  const states = [BADGES[state(job)] ?? state(job), ...Object.keys(COUNTED).filter((name) => COUNTED[name](job))];
  const problems = job.problems.map(({ kind }) => kind);
  return [job.id, job.description, ...job.groups, job.lock?.holder, ...states, ...problems].join(" ").toLowerCase();
}
