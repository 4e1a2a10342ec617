/* Loads a job's contention report for its dialog. The node reads the whole history for it, so it is reloaded rarely. */
import * as ask from "./api.js";
import { waitedFor } from "./order.js";
import { at } from "./times.js";

const RELOAD_AFTER_MS = 30000;
const RETRY_AFTER_MS = 3000;
const BRIEF_MS = 5000;

/**
 * Whether an event is worth a reload. The node decides what the report lists.
 * @param {{event: string, at: string, reason?: string, holder?: string, intoRunMs?: number}} event
 * @param {import("./order.js").Job} job as it was before the event
 */
export function outdatesReport(event, job) {
  if (event.event === "lock-won") return waitedFor(job, at(event.at)) > BRIEF_MS;
  if (event.event !== "skipped") return false;
  if (event.reason === "held") return !event.holder || (event.intoRunMs ?? 0) > BRIEF_MS;
  return event.reason !== "duplicate" && event.reason !== "not-eligible";
}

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
    this.#nextLoadAt = Date.now() + RELOAD_AFTER_MS;
    try {
      const report = await ask.contention(this.job);
      this.#coveredUntil = at(report.until);
      this.show(report);
    } catch (failure) {
      const { status, message } = /** @type {ask.ApiError} */ (failure);
      if (status === 404) {
        // The job was removed from the configuration.
        this.show({ since: "", until: "", partial: [], indexers: [] });
      } else {
        this.#nextLoadAt = Date.now() + RETRY_AFTER_MS;
        this.showFailure(message);
      }
    }
  }
}
