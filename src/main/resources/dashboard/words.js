/* What events mean, in sentences. Pure: event in, text out. */
import { lastRenewed } from "./judge.js";
import { runName } from "./scope.js";
import { left, length, local, moment } from "./times.js";

/** The detail of a cancelled run's released event. */
const REVOKED = /^revoked(?: by (.+))?$/s;

/** Why a trigger was skipped. */
export function whySkipped(skip) {
  const reasons = {
    held: held,
    recent: () => "a run had started less than minInterval before",
    "not-eligible": () => `${node(skip)} is not one of the job's nodes, or lacks its handler`,
    duplicate: () => "a trigger with this id had already run",
    pending: () => "a run was already queued",
    paused: () => "it was paused",
    disabled: () => "it was disabled in the configuration",
    draining: () => `${node(skip)} was shutting down`,
    unavailable: () => `${node(skip)} could not reach the lock stores`,
    "given-up": () => "the interrupted run is not repeated; a new trigger starts the job again",
  };
  return (reasons[skip.reason] ?? held)(skip);
}

const node = (event) => event.node ?? "the node";

function held(skip) {
  const lease = Number.isFinite(skip.remainingMs) ? `; ${left(skip.remainingMs)} left on its lease` : "";
  if (skip.holder && Number.isFinite(skip.silentSince)) return `the lease of ${skip.holder}, last renewed at ${moment(skip.silentSince)}, had not expired${lease}`;
  if (skip.holder && Number.isFinite(skip.intoRunMs) && skip.intoRunMs < 5000) {
    return `${skip.holder} had started it ${length(skip.intoRunMs)} earlier`;
  }
  if (skip.holder && skip.holderLost) return `${skip.holder} held it (that node died during the run)${lease}`;
  if (skip.holder) return `${skip.holder} was running it${into(skip)}${lease}`;
  if (revoked(skip.holderOwner)) return `its lock was revoked and had not expired yet${lease}`;
  if (skip.holderOwner) return `an external program held the lock (${skip.holderOwner})${Number.isFinite(skip.remainingMs) ? lease : ", with no expiry"}`;
  return `the lock was held${lease}`;
}

const into = (skip) => (Number.isFinite(skip.intoRunMs) ? `, ${length(skip.intoRunMs)} into its run` : "");

export const revoked = (owner) => typeof owner === "string" && owner.startsWith("revoked:");

/** The same in three words, for a row. */
export function skipShort(skip) {
  if (skip.reason !== "held") return skip.reason ?? "skipped";
  if (skip.holder) return Number.isFinite(skip.silentSince) ? `stale lease of ${skip.holder}` : `held by ${skip.holder}`;
  return revoked(skip.holderOwner) ? "lock revoked" : "held by an external program";
}

/**
 * A view's pending changes, with the time that they will take if that is known.
 * @param {{backlog: number, backlogEstimateMs?: number}} job
 * @returns {string}
 */
export function backlog(job) {
  return job.backlog + (Number.isFinite(job.backlogEstimateMs) ? `, about ${left(job.backlogEstimateMs)} left` : "");
}

/** What a run's end is called, and how that was judged. */
export function outcome(run) {
  if (isCancelled(run)) {
    // The ledger's detail is the operator's name.
    const by = run.outcome === "revoked" ? run.detail : run.cancelledBy ?? REVOKED.exec(run.detail)?.[1];
    return by ? `cancelled by ${by}` : "cancelled";
  }
  return ending(run) + (typeof run.detail === "string" && run.detail ? ` (${run.detail})` : "");
}

function isCancelled({ outcome, lost, detail, cancelledBy }) {
  return outcome === "revoked" || (outcome === "lock-lost" && (Boolean(cancelledBy) || lost === "revoked" || REVOKED.test(detail)));
}

/** Whether the run has no result, and no lock store can confirm that it is still running. */
export const isUnknown = (run) => !run.outcome && Boolean(run.unconfirmed);

function ending(run) {
  if (isUnknown(run)) return "state unknown";
  if (!run.outcome) return run.end ? "ended" : "running";
  if (run.outcome === "failed" && run.exitCode) return `failed, exit code ${run.exitCode}`;
  if (run.outcome === "abandoned" && run.unreported && !run.takenOver) return "result unknown";
  if (run.outcome === "abandoned" && run.scope) return "died";
  if (run.outcome === "abandoned") return lastRenewed(run) === null ? "its node died" : `its node died at about ${moment(lastRenewed(run))}`;
  return run.outcome.replace("-", " ");
}

export function whyStarted(run) {
  if (run.reason === "takeover") return `taken over from ${run.previousNode ?? "a node that died"}`;
  if (run.reason === "handoff") return `repeated after an interruption on ${run.previousNode ?? "another node"}`;
  // The reason "queued" proves no wait: a trigger may be stored just before its run starts.
  return `source: ${run.source || "unknown"}`;
}

/** What started a run, and who. A proxy's login is already part of the source. */
export function sender(run) {
  const origin = whyStarted(run).replace(/^source: /, "");
  return run.by && origin !== `http:${run.by}` ? `${origin} by ${run.by}` : origin;
}

/** Which kind an outcome is of: succeeded, failed, cut, running. */
export function kind(run) {
  if (!run.outcome) return run.end ? "cut" : "running";
  if (run.outcome === "succeeded") return "succeeded";
  return run.outcome === "failed" || run.outcome === "timed-out" ? "failed" : "cut";
}

/** For example "409 succeeded, 2 failed, 1 cancelled". */
export function counts(runs) {
  const groups = Map.groupBy(runs, (run) => {
    if (isCancelled(run)) return "cancelled";
    if (isUnknown(run)) return "unknown";
    return run.outcome === "deferred" ? "deferred" : kind(run).replace("cut", "interrupted");
  });
  return ["succeeded", "failed", "interrupted", "cancelled", "deferred", "running", "unknown"].filter((word) => groups.has(word))
    .map((word) => `${groups.get(word).length.toLocaleString("en")} ${word}`).join(", ");
}

/** Skips of one second, as `line` has one. */
export function skipsLine(skips) {
  const nodes = new Set(skips.map((skip) => skip.node));
  return ["dim", `${skips.length} skips of `, skips[0].indexer, ` on ${nodes.size} ${nodes.size === 1 ? "node" : "nodes"}: ${[...new Set(skips.map(skipShort))].join(", ")}`];
}

/** An event as [tone, text before, what it is about, text after]. */
export function line(event) {
  const who = event.node ?? "?";
  switch (event.event) {
    case "lock-won": return event.reason === "takeover" || event.reason === "handoff"
      ? ["warn", `${who} runs `, event.indexer, `: ${whyStarted(event)}${inStores(event)}`]
      : ["", `${who} started `, runName(event), inStores(event)];
    case "skipped": return ["dim", `${who} skipped `, event.indexer, `: ${whySkipped(event)}`];
    case "queued": return ["", `${who} queued `, event.indexer, `: ${whyQueued(event)}`];
    case "released": return [event.outcome === "succeeded" ? "good" : "bad", `${who}: `, runName(event),
      ` ${outcome(event)} after ${length(event.durationMs)}`];
    case "lock-lost": return event.cause === "revoked"
      ? ["warn", `${who} stops `, event.indexer, ": the run was cancelled"]
      : ["bad", `${who} lost the lock of `, event.indexer, `: ${lossCause(event.cause)}`];
    case "lock-revoked": return ["warn", `${event.by ?? "An operator"} ${event.holder ? "cancelled" : "revoked the lock of"} `, event.indexer, event.holder ? ` on ${event.holder}` : ""];
    case "store-down": return ["bad", `${who} cannot use ${event.store}`, "", event.error ? `: ${local(event.error)}` : ""];
    case "store-up": return ["good", `${who} can use ${event.store} again`, "", ""];
    case "trigger-rejected": return ["warn", `${who} rejected a trigger`, "", event.error ? `: ${event.error}` : ""];
    default: return ["", `${who}: ${event.event} `, event.indexer ?? "", ""];
  }
}

export function whyQueued(event) {
  const reasons = {
    group: "another job in its group runs first",
    deployment: "a deployment runs first",
    nodes: "it must run on a different node",
    "max-runs": "the node has reached maxRuns",
    draining: "the node is stopping",
    recovery: "a lock store is recovering from data loss",
    store: "a node cannot use a lock store",
  };
  return reasons[event.reason] ?? `waiting for ${event.holder ? `the run on ${event.holder}` : "the lock"}`;
}

const inStores = (event) => (mysqlOnly(event) ? " (in MySQL only)" : "");

/** Whether a run is held by the second store alone. */
export const mysqlOnly = (run) => Array.isArray(run.stores) && run.stores.length > 0 && !run.stores.includes("redis") && run.stores.includes("mysql");

function lossCause(cause) {
  return { expired: "the lease expired while the server was frozen or overloaded", taken: "another holder has it", missing: "the store lost it",
    "stores-silent": "the lock stores were down for too long" }[cause] ?? cause;
}
