/* The timeline for those who do not look at pictures. Filled only while it is open. */
import { byId, el } from "./dom.js";
import { arrangeChildren } from "./focus.js";
import { isUnsuccessful } from "./lanes.js";
import { toRun } from "./links.js";
import { runName } from "./scope.js";
import { length, moment } from "./times.js";
import { mysqlOnly, outcome, whyStarted } from "./words.js";

const MOST = 200;
const HEADS = ["Started", "Job", "Node", "Duration", "Result", "Trigger"];

function runsTable(runs, now) {
  const rows = [...runs].sort((a, b) => b.start - a.start).slice(0, MOST).map((run) => el("tr", { "data-run": run.runId },
    el("td", {}, el("a", { href: toRun(run), text: moment(run.start) })),
    ...[runName(run), mysqlOnly(run) ? `${run.node} (MySQL only)` : run.node, length(run.durationMs ?? (run.end ?? now) - run.start), outcome(run), whyStarted(run)]
      .map((text) => el("td", { text: text ?? "?" }))));
  const caption = runs.length > MOST ? el("caption", { text: `The newest ${MOST} of ${runs.length} runs.` }) : null;
  return el("table", { class: "plain" }, caption, el("thead", {}, el("tr", {}, ...HEADS.map((text) => el("th", { scope: "col", text })))), el("tbody", {}, ...rows));
}

/** Draws a table of runs into a box. Unchanged rows are kept, so that a focused link stays the same element. */
export function drawRuns(box, runs, now) {
  const table = runsTable(runs, now);
  const shown = box.firstChild;
  if (!shown) return box.append(table);
  if (table.isEqualNode(shown)) return;
  const known = new Map([...shown.tBodies[0].rows].map((row) => [row.dataset.run, row]));
  const rows = [...table.tBodies[0].rows].map((row) => (row.isEqualNode(known.get(row.dataset.run)) ? known.get(row.dataset.run) : row));
  shown.caption = table.caption;
  arrangeChildren(shown.tBodies[0], rows);
}

/** Redraws the table under the timeline, if it is open. */
export function drawRunsTable(runs, now) {
  if (!byId("runs-table-box").open) return;
  drawRuns(byId("runs-table"), byId("runs-unsuccessful").checked ? runs.filter(isUnsuccessful) : runs, now);
}
