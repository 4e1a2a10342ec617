/* A row's last runs: one mark for each, whose height shows its duration. */
import { svg } from "./dom.js";
import { counts, kind, outcome } from "./words.js";
import { length, moment } from "./times.js";

/** @typedef {import("./runpage.js").Run} Run */

const SHOWN = 16;
const STEP = 8;
const WIDTH = 6;
const HEIGHT = 22;
const MIN_HEIGHT = 3;
const MIN_UNSUCCESSFUL_HEIGHT = 16;
/** Shorter runs are drawn as if they had taken this long, because their differences are jitter. */
const JITTER_MS = 2000;
/** The full height is at least this multiple of the shortest run. Steady jobs stay low, so a slow one stands out. */
const HEADROOM = 3;

/**
 * The newest run is on the right. A cross identifies an unsuccessful run without relying on color.
 * @param {Run[]} runs newest first
 */
export function strip(runs) {
  const shown = runs.slice(0, SHOWN).reverse();
  const unused = SHOWN - shown.length;
  const fullMs = fullHeightMs(shown);
  const placeholders = Array.from({ length: unused }, (_, place) => bar(place, MIN_HEIGHT, "none"));
  const marks = shown.flatMap((run, place) => runMark(run, unused + place, fullMs));
  const label = shown.length > 0 ? `recent runs: ${counts(shown)}` : "no runs";
  const attributes = { "class": "marks strip", "width": SHOWN * STEP, "height": HEIGHT, "role": "img", "aria-label": label };
  return svg("svg", attributes, ...placeholders, ...marks);
}

/**
 * The duration of the last run that has ended, if it is known.
 * @param {Run[]} runs newest first
 */
export function lastDurationText(runs) {
  const duration = runs.find((run) => kind(run) !== "running")?.durationMs;
  return Number.isFinite(duration) ? `took ${length(duration)}` : "";
}

/** @param {Run} run */
const drawnMs = (run) => Math.max(JITTER_MS, Number(run.durationMs) || 0);

/**
 * Successful runs set the scale, so that one timeout does not flatten them.
 * @param {Run[]} runs
 */
function fullHeightMs(runs) {
  const succeeded = runs.filter((run) => kind(run) === "succeeded");
  const durations = (succeeded.length > 0 ? succeeded : runs).map(drawnMs);
  return Math.max(...durations, HEADROOM * Math.min(...durations));
}

/**
 * @param {Run} run
 * @param {number} place
 * @param {number} fullMs
 */
function runMark(run, place, fullMs) {
  const result = kind(run);
  const duration = Number.isFinite(run.durationMs) ? `, ${length(run.durationMs)}` : "";
  const title = svg("title", { text: `${moment(run.start)}: ${outcome(run)}${duration} on ${run.node}` });
  if (result === "running") return [bar(place, Math.round(HEIGHT / HEADROOM), result, title)];
  const scaled = Math.round(HEIGHT * Math.min(1, drawnMs(run) / fullMs));
  if (result === "succeeded") return [bar(place, Math.max(MIN_HEIGHT, scaled), result, title)];
  const cross = svg("path", { class: "mark-cross", d: `M${place * STEP + 1} ${HEIGHT - 10}l4 4.5m0 -4.5l-4 4.5` });
  return [bar(place, Math.max(MIN_UNSUCCESSFUL_HEIGHT, scaled), result, title), cross];
}

/**
 * @param {number} place
 * @param {number} height
 * @param {string} result
 * @param {SVGElement} [title]
 */
function bar(place, height, result, title) {
  return svg("rect", { x: place * STEP, y: HEIGHT - height, width: WIDTH, height, rx: 1.5, class: `mark-${result}` }, title);
}
