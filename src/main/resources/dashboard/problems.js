/* Renders the problems that the node reports. The page has no health rules of its own. */
import { byId, el } from "./dom.js";
import { jobLink } from "./links.js";
import { at, minute } from "./times.js";

/**
 * @typedef {object} Problem
 * @property {string} kind
 * @property {string} severity
 * @property {string} subject
 * @property {string | null} since
 * @property {string} summary
 * @property {string} remedy
 * @property {string | null} output present only if the page has the token
 */

const UNFOLDED = 5;
let drawn = "";

/**
 * The summary, followed by the line of job output that explains it.
 * @param {Problem} problem
 */
export function problemText(problem) {
  return problem.output ? `${problem.summary}: ${problem.output}` : problem.summary;
}

/** @param {{problems: Problem[], indexers: Map<string, unknown>}} model */
export function drawProblems(model) {
  const list = byId("attention-list");
  const key = JSON.stringify(model.problems);
  if (!list || key === drawn) return;
  drawn = key;
  const open = list.querySelector("details")?.open;
  const items = model.problems.map((problem) => item(problem, model.indexers.has(problem.subject)));
  const folded = items.splice(UNFOLDED);
  if (folded.length > 0) {
    const summary = el("summary", { text: `${folded.length} more` });
    items.push(el("li", {}, el("details", { open }, summary, el("ul", { class: "advice" }, ...folded))));
  }
  list.replaceChildren(...items);
}

/**
 * @param {Problem} problem
 * @param {boolean} isJob whether the subject has a page to link to
 */
function item(problem, isJob) {
  const { kind, severity, subject, since, remedy } = problem;
  const text = problemText(problem);
  const headline = isJob && text.startsWith(subject) ? [jobLink(subject), text.slice(subject.length)] : [text];
  const label = `${severity} · ${kind}${since ? ` since ${minute(at(since))}` : ""}`;
  return el(
    "li",
    { "data-tone": severity === "critical" ? "bad" : "warn", "data-kind": kind, "data-subject": subject },
    el("div", { class: "problem-head" }, el("span", {}, ...headline), el("span", { class: "sub", text: label })),
    el("div", { class: "sub", text: remedy }),
  );
}
