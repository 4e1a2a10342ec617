/* Puts runs together from their events, in whatever order those come, and as often. Pure but for the map that is given. */
import { at } from "./times.js";

/** Takes an event into `runs` (by run id); gives the run it changed, or null. */
export function fold(runs, event) {
  if (event.event === "lock-revoked") cancelled(runs, event);
  if (typeof event.runId !== "string" || !event.runId) return null;
  const time = at(event.at);
  const run = runs.get(event.runId) ?? { runId: event.runId, indexer: event.indexer, start: NaN, end: null, outcome: null, stores: [] };
  runs.set(event.runId, run);
  run.node = event.node ?? run.node;
  if (event.event === "lock-won") won(runs, run, event, time);
  else if (event.event === "released") released(run, event, time);
  else if (event.event === "lock-lost") run.lost = event.cause;
  if (Number.isNaN(run.start)) run.start = time;
  run.scope = event.scope ?? run.scope;
  run.source = event.source ?? run.source;
  run.by = event.by ?? run.by;
  run.slot = event.slot ?? run.slot;
  run.fence = event.fence ?? run.fence;
  run.triggerId = event.triggerId ?? run.triggerId;
  return run;
}

/** Marks the runs that these events cancel. A run may be known only from events that follow its cancellation. */
export function foldCancellations(runs, events) {
  for (const event of events) {
    if (event.event === "lock-revoked") cancelled(runs, event);
  }
}

/** The owner token ends with the run's id. */
function cancelled(runs, { holderOwner, by }) {
  const run = runs.get(String(holderOwner).split(":").at(-1));
  if (run) run.cancelledBy = by;
}

function won(runs, run, event, time) {
  Object.assign(run, { stored: false, start: time, reason: event.reason, stores: event.stores ?? run.stores, ttlMs: event.ttlMs,
    attempt: event.attempt, previousRunId: event.previousRunId, previousNode: event.previousNode });
  const previous = runs.get(event.previousRunId);
  if (previous && !previous.outcome) Object.assign(previous, { outcome: "abandoned", end: time });
  if (previous && previous.outcome === "abandoned" && run.reason === "takeover") Object.assign(previous, { end: time, takenOver: true });
}

function released(run, event, time) {
  Object.assign(run, { end: time, outcome: event.outcome, exitCode: event.exitCode, detail: event.detail, durationMs: event.durationMs, stores: event.stores ?? run.stores });
  if (Number.isNaN(run.start)) run.start = time - (event.heldMs ?? event.durationMs ?? 0);
}

/** A run whose end nobody told is over at the latest when the next of its indexer begins: its node was lost. */
export function closeFollowed(runs, indexer = null) {
  const last = new Map();
  for (const run of [...runs.values()].filter((each) => !indexer || each.indexer === indexer).sort((a, b) => a.start - b.start)) {
    const before = last.get(run.indexer);
    const open = before && !before.stored && (!before.outcome || (before.outcome === "abandoned" && !before.end));
    if (open) {
      // If Redis stopped during the run, a healthy node could not report its end either.
      const unreported = before.stores.includes("redis") && !run.stores.includes("redis");
      Object.assign(before, { outcome: "abandoned", end: run.start, unreported });
    }
    if (before?.outcome === "abandoned" && run.previousRunId === before.runId && run.reason === "takeover") before.takenOver = true;
    last.set(run.indexer, run);
  }
}

/** Adds the last run from a job's ledger. Without Redis, no event reports the runs of other nodes. */
export function foldStored(runs, job, known) {
  const last = job.lastRun;
  // Such a run ended between two reads, so its result is unknown.
  const unfinished = known.filter((run) => run.stored && !run.outcome && run.runId !== last?.runId);
  for (const run of unfinished) runs.delete(run.runId);
  if (!last?.runId || !last.startedAt || job.lastRunKind === "hold" || last.detail === "never started") return;
  const { runId, node, source, scope, outcome, detail } = last;
  const start = at(last.startedAt);
  if (!runs.has(runId)) {
    runs.set(runId, { runId, indexer: job.indexer, node, source, scope, start, end: null, outcome: null, stores: [], stored: true });
  }
  const run = runs.get(runId);
  const end = at(last.endedAt);
  if (outcome === "revoked") run.cancelledBy ??= detail;
  if (outcome && !run.outcome) Object.assign(run, { outcome, detail, end, durationMs: last.durationMs ?? end - start });
}

/** Gives each run a lane in which no other stands at the same time: adds `lane`, returns how many lanes there are. */
export function pack(runs, now) {
  const ends = [];
  for (const run of [...runs].sort((a, b) => a.start - b.start)) {
    let lane = ends.findIndex((end) => end <= run.start);
    if (lane < 0) lane = ends.length;
    ends[lane] = run.end ?? now;
    run.lane = lane;
  }
  return Math.max(1, ends.length);
}
