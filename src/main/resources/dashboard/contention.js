/* Loads a job's contention report for its dialog. The node reads the whole history for it, so routine events cause no reload. */
import * as ask from "./api.js";
import { waitedFor } from "./order.js";
import { at } from "./times.js";

/** The node's cache limits how often these requests read the history. */
const RELOAD_AFTER_MS = 2000;
const BRIEF_MS = 5000;
/** An event can reach the page before it reaches the history. */
const STORED_WITHIN_MS = 1000;

/**
 * @typedef {object} JobEvent
 * @property {string} event
 * @property {string} at
 * @property {string} [reason]
 * @property {string} [holder]
 * @property {number} [intoRunMs]
 * @property {string} [source]
 * @property {string} [triggerId]
 */

/**
 * Whether an event is worth a reload. The node decides what the report lists.
 * @param {JobEvent} event
 * @param {import("./order.js").Job & {runs: import("./runpage.js").Run[]}} job as it was before the event
 */
export function outdatesReport(event, job) {
  if (event.event === "lock-won") {
    return waitedFor(job, at(event.at)) > BRIEF_MS || job.queued.some(({ reason }) => reason === "deployment");
  }
  if (event.event !== "skipped") return false;
  if (event.reason !== "held") return event.reason !== "duplicate" && event.reason !== "not-eligible";
  if (!event.holder || (event.intoRunMs ?? 0) > BRIEF_MS) return true;
  const [run] = job.runs;
  return event.source === "schedule" && Boolean(run) && !run.outcome && run.triggerId !== event.triggerId;
}

/**
 * The server's time from which a report includes this event.
 * @param {JobEvent} event
 */
export const reportedFrom = (event) => (at(event.at) || 0) + STORED_WITHIN_MS;

export class ContentionLoader {
  #coveredUntil = -Infinity;
  #nextLoadAt = 0;

  /**
   * @param {string} job
   * @param {(report: import("./skips.js").Report) => void} show
   * @param {(message: string) => void} showFailure
   */
  constructor(job, show, showFailure) {
    this.job = job;
    this.show = show;
    this.showFailure = showFailure;
  }

  /** @param {number} outdatedAt the server's time of the last event that the report should include */
  async update(outdatedAt) {
    if (outdatedAt <= this.#coveredUntil || Date.now() < this.#nextLoadAt) return;
    this.#nextLoadAt = Infinity;
    try {
      const report = await ask.contention(this.job);
      this.#coveredUntil = at(report.until);
      this.show(report);
    } catch (failure) {
      const { status, message } = /** @type {ask.ApiError} */ (failure);
      if (status === 404) {
        // The job was removed from the configuration.
        this.#coveredUntil = outdatedAt;
        this.show({ since: "", until: "", partial: [], indexers: [] });
      } else {
        this.showFailure(message);
      }
    }
    this.#nextLoadAt = Date.now() + RELOAD_AFTER_MS;
  }
}
