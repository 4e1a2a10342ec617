/* How an indexer stands, from what is known of it. Pure. */
import { problemText } from "./problems.js";
import { ago, left, length, whole } from "./times.js";
import { outcome, revoked, whyQueued } from "./words.js";

/** How much of the lease is left now; null when it has no end or nobody holds it. */
export function leaseLeft(indexer, now = Date.now()) {
  const lock = indexer.lock;
  return lock?.held && Number.isFinite(lock.remainingMs) ? lock.remainingMs - (now - lock.lookedAt) : null;
}

/** Whether a deployment holds the job's lock, or is waiting for it. */
export const awaitsDeployment = ({ lock }) => Boolean(lock?.blockedBy?.startsWith("exec --all"));

/** The banner that stands for a deployment, in place of a state of every job. Empty if there is none. */
export function deploymentText(model) {
  const server = model.deploymentWaitingOn;
  if (server) return `A deployment on ${server} is waiting for running jobs. New runs are held back.`;
  const job = [...model.indexers.values()].find(awaitsDeployment);
  if (!job) return "";
  const unresponsive = job.lock.alive === false ? " It has stopped sending heartbeats, so its locks will expire." : "";
  return `Deployment in progress: ${job.lock.blockedBy}. No job starts until it ends.${unresponsive}`;
}

/**
 * running · locked (not by the job's own run) · silent (held, but not renewed in time) · foreign · revoked · stopping · unknown · waiting · failed ·
 * disabled · paused · ok (the last run succeeded) · idle
 */
export function state(indexer) {
  const lock = indexer.lock;
  if (lock?.held && !awaitsDeployment(indexer)) return heldState(indexer);
  if (lock && lock.held === null) return "unknown";
  if (isDisabled(indexer)) return "disabled";
  if (lock?.paused) return "paused";
  if (lock?.state === "waiting" || lock?.waiting || indexer.queued.length) return "waiting";
  if (isFailing(indexer) || has(indexer, "overdue")) return "failed";
  return indexer.runs[0]?.outcome === "succeeded" && indexer.problems.length === 0 ? "ok" : "idle";
}

export const isFailing = (indexer) => indexer.lock?.state === "failing" || has(indexer, "failing");

export const isDisabled = (indexer) => indexer.enabled === false;

/** Whether a trigger could start the job. */
export const canTrigger = (indexer) => !indexer.removed && !isDisabled(indexer) && indexer.lock?.startable !== false;

function heldState(indexer) {
  if (!indexer.lock.holder) return revoked(indexer.lock.holderOwner) ? "revoked" : "foreign";
  if (indexer.lock.stopping) return "stopping";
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

/** Whether the node reports a problem of this kind for the job. */
export const has = (indexer, kind) => indexer.problems.some((problem) => problem.kind === kind);

/** The job's problems, one per line. */
export const problemLines = (indexer) => indexer.problems.map(problemText).join("\n");

/** [badge, the text beside it] */
export function stateWords(indexer, model, now = Date.now()) {
  const serverNow = model.now();
  const lock = indexer.lock;
  const last = indexer.runs[0];
  switch (state(indexer)) {
    case "running": return [`running on ${lock.holder}`, progress(indexer, now)];
    case "locked": return ["locked", `by ${lock.blockedBy}${lock.waiting || indexer.queued.length ? "; a run is queued" : ""}`];
    case "silent": return [`held by ${lock.holder}`, leaseLeft(indexer, now) > 0
      ? `no heartbeat for ${whole(renewedAgo(indexer, now))}; the lock expires in ${left(leaseLeft(indexer, now))}` : "the lease has expired; another node may take over"];
    case "revoked": return ["stopping", `requested by ${lock.lastDetail ?? "an operator"}; ${freeIn(indexer, now)}`];
    case "stopping": return ["stopping", `on ${lock.holder}; ${freeIn(indexer, now)}`];
    case "foreign": return ["locked externally", lock.holderOwner ?? ""];
    case "unknown": return ["unknown", last ? `${last.outcome ? `last run on ${last.node}: ${outcome(last)}` : `${last.node} started a run`}, ${ago(serverNow - (last.end ?? last.start))}` : "this node reaches no lock store"];
    case "waiting": return ["waiting", waitingFor(indexer, model)];
    case "disabled": return ["disabled", lock?.state === "waiting" || lock?.retryPending ? "a pending run starts when the job is enabled" : lastRunWords(last, serverNow)];
    case "paused": return ["paused", pausedBy(lock.paused, now - lock.lookedAt)];
    case "failed": return [isFailing(indexer) ? "failing" : "overdue", lastRunWords(last, serverNow)];
    default: return ["idle", lastRunWords(last, serverNow)];
  }
}

function freeIn(indexer, now) {
  if (indexer.lock.maintenanceSession) return `waiting for table maintenance in MySQL session ${indexer.lock.maintenanceSession}`;
  const rest = leaseLeft(indexer, now);
  return rest === null ? "the lock is free when its holder has stopped" : `the lock is free in at most ${left(rest)}`;
}

function progress(indexer, now) {
  const into = intoRun(indexer, now);
  if (into === null) return "";
  // After a tag, such as "failing", a bare "for" would seem to be that tag's age.
  const hasTag = indexer.problems.length > 0 || indexer.lock.paused || isDisabled(indexer);
  return `${hasTag ? "running " : ""}for ${whole(into)}${indexer.usualMs ? `, usually ${length(indexer.usualMs)}` : ""}`;
}

function lastRunWords(run, now) {
  if (!run) return "no recorded run";
  const result = ["lock-lost", "revoked", "interrupted"].includes(run.outcome) ? `: ${outcome(run)}` : "";
  return `last run ${ago(now - (run.end ?? run.start))} on ${run.node}${result}`;
}

function waitingFor(indexer, model) {
  if (awaitsDeployment(indexer) || indexer.queued.at(-1)?.reason === "deployment") return "for the deployment";
  if (indexer.lock?.blockedBy) return `for ${indexer.lock.blockedBy}`;
  if (indexer.lock?.retryPending) return "for its retry";
  const busy = peers(indexer, model).find((other) => other.lock?.held);
  const group = indexer.groups.find((each) => model.groups.get(each)?.held);
  if (!busy && group) return `for group ${group}, held by ${groupHolder(model.groups.get(group))}`;
  if (busy) return `for ${busy.id} on ${busy.lock.holder ?? "another program"}, in the same group`;
  const restartWait = indexer.restartWaitEnd - model.now();
  if (restartWait > 0) return `for a restarted lock store, which grants locks in ${left(restartWait)}`;
  const queued = indexer.queued.at(-1);
  return ["recovery", "store"].includes(queued?.reason) ? `because ${whyQueued(queued)}` : "for a node to start it";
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
