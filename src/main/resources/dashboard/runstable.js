/* The timeline for those who do not look at pictures. Filled only while it is open. */
import { byId, el } from "./dom.js";
import { isUnsuccessful } from "./lanes.js";
import { toRun } from "./links.js";
import { runName } from "./scope.js";
import { length, moment } from "./times.js";
import { mysqlOnly, outcome, whyStarted } from "./words.js";

const MOST = 200;
const HEADS = ["Started", "Job", "Node", "Duration", "Result", "Trigger"];

export function runsTable(runs, now) {
  const rows = [...runs].sort((a, b) => b.start - a.start).slice(0, MOST).map((run) => el("tr", { "data-run": run.runId },
    el("td", {}, el("a", { href: toRun(run), text: moment(run.start) })),
    ...[runName(run), mysqlOnly(run) ? `${run.node} (MySQL only)` : run.node, length(run.durationMs ?? (run.end ?? now) - run.start), outcome(run), whyStarted(run)]
      .map((text) => el("td", { text: text ?? "?" }))));
  const caption = runs.length > MOST ? el("caption", { text: `The newest ${MOST} of ${runs.length} runs.` }) : null;
  return el("table", { class: "plain" }, caption, el("thead", {}, el("tr", {}, ...HEADS.map((text) => el("th", { scope: "col", text })))), el("tbody", {}, ...rows));
}

/** Redraws the table under the timeline, if it is open. */
export function drawRunsTable(runs, now) {
  if (!byId("runs-table-box").open) return;
  const table = runsTable(byId("runs-unsuccessful").checked ? runs.filter(isUnsuccessful) : runs, now);
  // An unchanged table keeps the keyboard's focus.
  if (!table.isEqualNode(byId("runs-table").firstChild)) byId("runs-table").replaceChildren(table);
}
