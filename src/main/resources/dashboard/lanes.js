/* Arranges the timeline's runs in one band per job or node, and labels and counts them. */
import { el } from "./dom.js";
import { toRun } from "./links.js";
import { pack } from "./runs.js";
import { runName } from "./scope.js";
import { counts, kind } from "./words.js";

/** @typedef {import("./runpage.js").Run} Run */

/**
 * @typedef {object} Band
 * @property {string} name
 * @property {string} [node] absent in a job's band
 * @property {Run[]} runs
 * @property {Run[]} unsuccessful newest first
 * @property {number} rows how many of its runs overlap at most
 * @property {number} top in rows
 */

/** The space between two bands, in rows. */
export const GAP = 0.5;

const names = new Intl.Collator();

/** @param {Run} run */
export const isUnsuccessful = (run) => ["failed", "cut"].includes(kind(run));

/**
 * A band for each job that has runs, those with unsuccessful runs first.
 * @param {Run[]} runs
 * @param {number} now
 */
export function bandsByJob(runs, now) {
  const bands = [...grouped(runs, runName, [])].map(([name, own]) => band(name, own, now));
  const rank = (/** @type {Band} */ each) => Number(each.unsuccessful.length === 0);
  return stacked(bands.sort((one, other) => rank(one) - rank(other) || names.compare(one.name, other.name)));
}

/**
 * @param {Run[]} runs
 * @param {number} now
 * @param {string[]} nodes those that get a band even without runs
 */
export function bandsByNode(runs, now, nodes) {
  const bands = [...grouped(runs, (run) => run.node, nodes)].map(([node, own]) => ({ ...band(node, own, now), node }));
  return stacked(bands.sort((one, other) => names.compare(one.name, other.name)));
}

/**
 * @param {Run[]} runs
 * @param {(run: Run) => string} nameOf
 * @param {string[]} always
 */
function grouped(runs, nameOf, always) {
  const groups = new Map(always.map((name) => [name, /** @type {Run[]} */ ([])]));
  for (const run of runs) {
    const group = groups.get(nameOf(run));
    if (group) group.push(run);
    else groups.set(nameOf(run), [run]);
  }
  return groups;
}

/**
 * @param {string} name
 * @param {Run[]} runs
 * @param {number} now
 * @returns {Band}
 */
function band(name, runs, now) {
  const unsuccessful = runs.filter(isUnsuccessful).sort((one, other) => other.start - one.start);
  return { name, runs, unsuccessful, rows: pack(runs, now), top: 0 };
}

/** @param {Band[]} bands */
function stacked(bands) {
  let top = GAP / 2;
  for (const each of bands) {
    each.top = top;
    top += each.rows + GAP;
  }
  return bands;
}

/**
 * Writes each band's name, and a link to its newest unsuccessful run.
 * @param {HTMLElement} box
 * @param {Band[]} bands
 * @param {number} rowPx
 */
export function drawLabels(box, bands, rowPx) {
  const key = JSON.stringify([rowPx, bands.map(({ name, rows, unsuccessful }) => [name, rows, unsuccessful.length, unsuccessful[0]?.runId])]);
  if (box.dataset.key === key) return;
  box.dataset.key = key;
  box.replaceChildren(...bands.map((each) => label(each, rowPx)));
}

/**
 * @param {Band} band
 * @param {number} rowPx
 */
function label({ name, rows, unsuccessful }, rowPx) {
  const item = el("li", {}, el("span", { title: name, text: name }));
  item.style.height = `${(rows + GAP) * rowPx}px`;
  if (unsuccessful.length > 0) {
    const title = `${name}: ${counts(unsuccessful)}. Open the newest.`;
    const tone = unsuccessful.some((run) => kind(run) === "failed") ? "failed" : "cut";
    item.append(el("a", { "href": toRun(unsuccessful[0]), title, "aria-label": title, "data-kind": tone, "data-focus": name, "text": `✕ ${unsuccessful.length}` }));
  }
  return item;
}

/**
 * For example "412 runs: 409 succeeded, 2 failed, 1 interrupted."
 * @param {Run[]} runs
 */
export function summary(runs) {
  if (runs.length === 0) return "No recorded runs.";
  return `${runs.length.toLocaleString("en")} ${runs.length === 1 ? "run" : "runs"}: ${counts(runs)}.`;
}
