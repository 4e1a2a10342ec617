/* Asks the node that serves this page, and nobody else. */
import { token } from "./token.js";

/** What the node answered that was no success; `status` 0: no answer. */
export class ApiError extends Error {
  constructor(status, detail, reason = "", permanent = false) {
    super(detail);
    this.permanent = permanent;
    this.reason = reason;
    this.status = status;
  }
}

function send(path, { method = "GET", body } = {}) {
  const headers = body ? { "Content-Type": "application/json" } : {};
  return token.fetch(path, { method, headers, body: body && JSON.stringify(body), cache: "no-store", signal: AbortSignal.timeout(15000) })
    .catch((failure) => { throw new ApiError(0, failure.name === "TimeoutError" ? "no response within 15 s" : "the node is unreachable"); });
}

export async function api(path, options) {
  const answer = await send(path, options);
  if (!answer.ok) throw await errorOf(answer);
  return answer.json();
}

async function errorOf(answer) {
  const problem = await answer.json().catch(() => ({}));
  return new ApiError(answer.status, problem.detail ?? `${answer.status} ${answer.statusText}`, problem.reason, problem.permanent);
}

const query = (parameters) => new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== null && value !== undefined && value !== "")).toString();

export const overview = () => api("/api/overview");
/** @param {number} start the earliest time that a job's `firstDueAt` may have */
export const overviewDueFrom = (start) => api(`/api/overview?${query({ dueAfter: new Date(start - 1).toISOString() })}`);
export const status = () => api("/api/status");
export const locks = () => api("/api/locks");
export const contention = (id) => api(`/api/contention?${query({ indexer: id })}`);
/** @param {string} id */
export const runs = (id) => api(`/api/runs?${query({ indexer: id })}`);
export const output = (run) => api(`/api/runs/${encodeURIComponent(run.runId)}/output?${query({ indexer: run.indexer, after: 0 })}`);
export const fullOutput = (run, offset) => api(`/api/runs/${encodeURIComponent(run.runId)}/full-output?${query({ indexer: run.indexer, offset })}`);
export const run = (id, runId) => api(`/api/runs/${encodeURIComponent(runId)}?${query({ indexer: id })}`);
/** Whether the node takes the token for its own: it asks everybody else for one. */
export async function trusted() {
  const answer = await send("/api/locks");
  if (answer.headers.has("WWW-Authenticate")) return false;
  if (!answer.ok) throw await errorOf(answer);
  return true;
}
/** The empty `by` makes the node record the user as it does for a pause. */
export const trigger = (id, triggerId) => api(`/api/triggers/${encodeURIComponent(id)}?${query({ id: triggerId, decision: true })}&by=`, { method: "POST" });
/** Names the run or pause that the operator saw. An empty value says that there was none. */
const seen = (name, value) => new URLSearchParams({ [name]: value ?? "" }).toString();
export const pause = (id, forMs, reason) => api(`/api/pauses/${encodeURIComponent(id)}?${seen("ifPausedSince", null)}`, { method: "PUT", body: { forMs, reason } });
export const resume = (id, since) => api(`/api/pauses/${encodeURIComponent(id)}?${seen("ifPausedSince", since)}`, { method: "DELETE" });
export const cancel = (id, owner) => api(`/api/cancellations/${encodeURIComponent(id)}?${seen("ifRun", owner)}`, { method: "POST" });
/**
 * @param {string} subject
 * @param {string} length a duration such as 2h
 * @param {string} reason
 */
export const silence = (subject, length, reason) => api(`/api/silences/${encodeURIComponent(subject)}`, { method: "PUT", body: { for: length, reason } });
/** @param {string} subject */
export const endSilence = (subject) => api(`/api/silences/${encodeURIComponent(subject)}`, { method: "DELETE" });
export const release = (id, now, owner) => api(`/api/locks/${encodeURIComponent(id)}?${query({ now })}&${seen("ifRun", owner)}`, { method: "DELETE" });

/**
 * The events of a period, newest first. `truncated` is set if there are more than `pages` pages.
 * @param {{indexer?: string, since?: string, until?: string, limit?: number, skips?: boolean, pages?: number}} request
 * @returns {Promise<{complete: boolean, completeSince?: string, truncated: boolean, events: any[]}>}
 */
export async function history({ indexer: id, since, until, limit = 1000, skips = false, pages = 1 }) {
  const all = { complete: true, truncated: false, events: [] };
  let before = until;
  for (let page = 0; page < pages; page++) {
    const answer = await api(`/api/history?${query({ indexer: id, since, until: before, limit, skips })}`);
    all.events.push(...answer.events);
    all.complete = answer.complete;
    all.completeSince = answer.completeSince;
    if (!answer.next) return all;
    before = answer.next;
  }
  return { ...all, complete: false, truncated: true };
}
