/* The order of the job list. Only a lasting condition moves a row. Pure. */
import { awaitsDeployment, isDisabled, state } from "./state.js";
import { at } from "./times.js";

/**
 * @typedef {object} Lock the job's entry in /api/status
 * @property {boolean | null} held
 * @property {string | null} [holder]
 * @property {number | null} [intoRunMs]
 * @property {number} lookedAt when it was read, by the browser's clock
 * @property {object | null} [paused]
 * @property {{since?: string} | null} [waiting]
 */

/**
 * @typedef {object} Job
 * @property {string} id
 * @property {string | null} [description]
 * @property {number | null} [usualMs]
 * @property {string[]} groups
 * @property {{kind: string}[]} problems
 * @property {{at: string, reason?: string}[]} queued the queued events since the job's last start
 * @property {Lock | null} lock
 */

const LASTING_MS = 60000;

export const RANKS = { problem: 0, paused: 1, busy: 2, ordinary: 3, disabled: 4 };

/**
 * @param {Job} job
 * @param {number} now the server's time
 */
export function rank(job, now) {
  if (job.problems.length > 0 || state(job) === "silent") return RANKS.problem;
  if (job.lock?.paused) return RANKS.paused;
  if (busyFor(job, now) >= LASTING_MS) return RANKS.busy;
  return isDisabled(job) ? RANKS.disabled : RANKS.ordinary;
}

/**
 * Whether the job is running or waiting, and nothing suggests that this will last.
 * @param {Job} job
 * @param {number} now the server's time
 */
export function isBrieflyBusy(job, now) {
  return ["running", "waiting"].includes(state(job)) && Math.max(busyFor(job, now), job.usualMs ?? 0) < LASTING_MS;
}

/**
 * @param {Job} job
 * @param {number} now
 */
function busyFor(job, now) {
  // A deployment affects every job, and has its own banner.
  if (!job.lock || awaitsDeployment(job)) return 0;
  if (job.lock.held) return (job.lock.intoRunMs ?? 0) + Date.now() - job.lock.lookedAt;
  return state(job) === "waiting" ? waitedFor(job, now) : 0;
}

/**
 * How long the job's pending run has waited; 0 if it has none.
 * @param {Job} job
 * @param {number} now the server's time
 */
export function waitedFor({ lock, queued }, now) {
  const since = lock?.waiting?.since ?? queued[0]?.at;
  return since ? now - at(since) : 0;
}
