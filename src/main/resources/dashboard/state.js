/* How an indexer stands, from what is known of it. Pure. */
import { problemText } from "./problems.js";
import { ago, left, whole } from "./times.js";
import { outcome, revoked } from "./words.js";

const ORDER = ["silent", "revoked", "unknown", "foreign", "locked", "running", "waiting", "paused", "failed", "idle"];

/** How much of the lease is left now; null when it has no end or nobody holds it. */
export function leaseLeft(indexer, now = Date.now()) {
  const lock = indexer.lock;
  return lock?.held && Number.isFinite(lock.remainingMs) ? lock.remainingMs - (now - lock.lookedAt) : null;
}

/** running · locked (not by the job's own run) · silent (held, but not renewed in time) · foreign · revoked · unknown · waiting · failed · paused · idle */
export function state(indexer) {
  const lock = indexer.lock;
  if (lock?.held) return heldState(indexer);
  if (lock && lock.held === null) return "unknown";
  if (lock?.paused) return "paused";
  if (lock?.state === "waiting" || indexer.queued.length) return "waiting";
  return lock?.state === "failing" || has(indexer, "overdue") ? "failed" : "idle";
}

function heldState(indexer) {
  if (!indexer.lock.holder) return revoked(indexer.lock.holderOwner) ? "revoked" : "foreign";
  if (indexer.lock.alive === false) return "silent";
  return indexer.lock.blockedBy ? "locked" : "running";
}

/** How long ago its node last renewed the lease. */
export function renewedAgo(indexer, now = Date.now()) {
  const rest = leaseLeft(indexer, now);
  return rest === null ? 0 : Math.max(0, indexer.ttlMs - rest);
}

/** How long the present run has been going; null when none goes on. */
export function intoRun(indexer, now = Date.now()) {
  const lock = indexer.lock;
  return lock?.held && !lock.blockedBy && Number.isFinite(lock.intoRunMs) ? lock.intoRunMs + (now - lock.lookedAt) : null;
}

/** What is wrong comes first, also while it is tried again. */
export const rank = (indexer) => (indexer.problems.length ? -1 : ORDER.indexOf(state(indexer)));

/** Whether the node reports a problem of this kind for the job. */
export const has = (indexer, kind) => indexer.problems.some((problem) => problem.kind === kind);

/** The job's problems, one per line. */
export const problemLines = (indexer) => indexer.problems.map(problemText).join("\n");

/** [badge, the line below it] */
export function stateWords(indexer, model, now = Date.now()) {
  const serverNow = model.now();
  const lock = indexer.lock;
  const last = indexer.runs[0];
  switch (state(indexer)) {
    case "running": if (lock.unanswered) return [`running on ${lock.holder}`, "all lock stores are down"];
      return [`running on ${lock.holder}`, `lease renewed ${within(renewedAgo(indexer, now))}`];
    case "locked": return ["locked", `by ${lock.blockedBy}${lock.waiting || indexer.queued.length ? "; a run is queued" : ""}`];
    case "silent": return [`held by ${lock.holder}`, leaseLeft(indexer, now) > 0
      ? `no heartbeat for ${whole(renewedAgo(indexer, now))}; the lock expires in ${left(leaseLeft(indexer, now))}` : "the lease has expired; another node may take over"];
    case "revoked": return ["stopping", `requested by ${lock.lastDetail ?? "an operator"}; ${freeIn(indexer, now)}`];
    case "foreign": return ["locked externally", lock.holderOwner ?? ""];
    case "unknown": return ["unknown", last ? `${last.outcome ? `last run on ${last.node}: ${outcome(last)}` : `${last.node} started a run`}, ${ago(serverNow - (last.end ?? last.start))}` : "all lock stores are down"];
    case "waiting": return ["waiting", waitingFor(indexer, model)];
    case "paused": return ["paused", pausedBy(lock.paused, now - lock.lookedAt)];
    case "failed": return [lock.state === "failing" ? "failing" : "overdue", lastRunWords(last, serverNow)];
    default: return ["idle", lastRunWords(last, serverNow)];
  }
}

function freeIn(indexer, now) {
  const rest = leaseLeft(indexer, now);
  return rest === null ? "the lock is free when its holder has stopped" : `the lock is free in at most ${left(rest)}`;
}

const within = (ms) => (ms < 1500 ? "just now" : `${whole(ms)} ago`);

const lastRunWords = (run, now) => (run ? `last run ${ago(now - (run.end ?? run.start))} on ${run.node}` : "no recorded run");

function waitingFor(indexer, model) {
  if (indexer.lock?.blockedBy) return `for ${indexer.lock.blockedBy}`;
  if (indexer.queued.at(-1)?.reason === "deployment") return "for a deployment";
  if (indexer.lock?.retryPending) return "for its retry";
  const busy = peers(indexer, model).find((other) => other.lock?.held);
  const group = indexer.groups.find((each) => model.groups.get(each)?.held);
  if (!busy && group) return `for group ${group}, held by ${groupHolder(model.groups.get(group))}`;
  return busy ? `for ${busy.id} on ${busy.lock.holder ?? "another program"}, in the same group` : "for a node to start it";
}

const groupHolder = (lock) => lock.holder ?? (revoked(lock.holderOwner) ? "a run that is stopping" : lock.holderOwner);

const peers = (indexer, model) => [...model.indexers.values()].filter((other) => other.id !== indexer.id && other.groups.some((group) => indexer.groups.includes(group)));

function pausedBy(pause, age) {
  const end = Number.isFinite(pause.remainingMs) ? ` for ${left(pause.remainingMs - age)} more` : "";
  return `by ${pause.by}${end}${pause.reason ? `: ${pause.reason}` : ""}`;
}

/** Which others of its groups wait while this one runs. */
export const waiters = (indexer, model) => peers(indexer, model).filter((other) => state(other) === "waiting");

export const skipsToday = (indexer) => indexer.skips.reduce((sum, count) => sum + count, 0);
