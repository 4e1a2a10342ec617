/* Fetches the events of all runs in a period, for the timeline. */
import * as ask from "./api.js";
import { at, moment } from "./times.js";

/** Redis keeps 50,000 events, and a page has 1,000. */
const MAX_PAGES = 50;
const MARGIN_MS = 60000;

/** @typedef {{event: string, indexer: string, at: string, runId?: string}} HistoryEvent */

/**
 * @param {number} from
 * @param {number} to
 * @param {number} now
 * @returns {Promise<{events: HistoryEvent[], gap: string, caveat: string}>} the events, newest first; why this page
 *   lacks any; and a warning if the history itself may lack some
 */
export async function fetchRunEvents(from, to, now) {
  const until = to + MARGIN_MS;
  const period = { since: new Date(from).toISOString(), until: new Date(until).toISOString() };
  const { events, truncated, complete, completeSince } = await ask.history({ ...period, pages: MAX_PAGES });
  const gaps = truncated ? [`There are too many runs: those before ${moment(at(events.at(-1).at))} are not loaded.`] : [];
  const ends = [];
  const leftOut = new Set();
  // Without its end, a run that outlasted the period would look as if its node had died.
  for (const { indexer, runId } of until < now ? unfinished(events) : []) {
    try {
      ends.push(...(await ask.run(indexer, runId)).events);
    } catch (failure) {
      leftOut.add(runId);
      gaps.push(`The last run of ${indexer} could not be loaded: ${/** @type {Error} */ (failure).message}`);
    }
  }
  const before = completeSince ? ` before ${moment(at(completeSince))}` : "";
  return {
    events: [...ends, ...events.filter(({ runId }) => !leftOut.has(runId))],
    gap: gaps.join(" "),
    caveat: complete || truncated ? "" : `The history may lack runs${before}.`,
  };
}

/**
 * The start of each job's last run, if its end is not among the events.
 * @param {HistoryEvent[]} events newest first
 */
function unfinished(events) {
  const startsAndEnds = events.filter(({ event }) => event === "lock-won" || event === "released");
  const newest = new Map(startsAndEnds.reverse().map((event) => [event.indexer, event]));
  return [...newest.values()].filter(({ event }) => event === "lock-won");
}
