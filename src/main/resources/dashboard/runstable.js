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

function runRow(run, now) {
  return el("tr", { "data-run": run.runId },
    el("td", {}, el("a", { href: toRun(run), text: moment(run.start) })),
    ...[runName(run), mysqlOnly(run) ? `${run.node} (MySQL only)` : run.node, length(run.durationMs ?? (run.end ?? now) - run.start), outcome(run), whyStarted(run)]
      .map((text) => el("td", { text: text ?? "?" })));
}

/** Draws rows, each with its `data-run`, into a box. Unchanged rows are kept, so that a focused link stays the same element. */
export function drawTable(box, heads, newRows, caption = null) {
  const table = el("table", { class: "plain" }, caption, el("thead", {}, el("tr", {}, ...heads.map((text) => el("th", { scope: "col", text })))), el("tbody", {}, ...newRows));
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
  const listed = byId("runs-unsuccessful").checked ? runs.filter(isUnsuccessful) : [...runs];
  const rows = listed.sort((a, b) => b.start - a.start).slice(0, MOST).map((run) => runRow(run, now));
  drawTable(byId("runs-table"), HEADS, rows, listed.length > MOST ? el("caption", { text: `The newest ${MOST} of ${listed.length} runs.` }) : null);
}
