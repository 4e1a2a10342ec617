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
 * @property {string | null} silencedUntil
 * @property {string | null} silencedBy
 * @property {string | null} silenceReason
 */

/** @typedef {(action: "silence" | "end-silence", subject: string) => void} Act */

const UNFOLDED = 5;
let drawn = "";

/**
 * The summary, followed by the line of job output that explains it.
 * @param {Problem} problem
 */
export function problemText(problem) {
  return problem.output ? `${problem.summary}: ${problem.output}` : problem.summary;
}

/**
 * Lists the problems, the silenced ones last.
 * @param {{problems: Problem[], indexers: Map<string, unknown>}} model
 * @param {Act} act
 */
export function drawProblems(model, act) {
  const list = byId("attention-list");
  const key = JSON.stringify(model.problems);
  if (!list || key === drawn) return;
  drawn = key;
  const open = list.querySelector("details")?.open;
  const focused = list.contains(document.activeElement) ? document.activeElement?.getAttribute("data-key") : null;
  const items = [...model.problems]
    .sort((one, other) => Number(Boolean(one.silencedUntil)) - Number(Boolean(other.silencedUntil)))
    .map((problem) => item(problem, model.indexers.has(problem.subject), act));
  const folded = items.splice(UNFOLDED);
  if (folded.length > 0) {
    const summary = el("summary", { text: `${folded.length} more` });
    items.push(el("li", {}, el("details", { open }, summary, el("ul", { class: "advice" }, ...folded))));
  }
  list.replaceChildren(...items);
  if (focused) [...list.querySelectorAll("button")].find((button) => button.dataset.key === focused)?.focus();
}

/**
 * @param {Problem} problem
 * @param {boolean} isJob whether the subject has a page to link to
 * @param {Act} act
 */
function item(problem, isJob, act) {
  const { kind, severity, subject, since, remedy } = problem;
  const text = problemText(problem);
  const headline = isJob && text.startsWith(subject) ? [jobLink(subject), text.slice(subject.length)] : [text];
  const label = `${severity} · ${kind}${since ? ` since ${minute(at(since))}` : ""}`;
  const tone = severity === "critical" ? "bad" : "warn";
  return el(
    "li",
    { "data-tone": problem.silencedUntil ? "dim" : tone, "data-kind": kind, "data-subject": subject },
    el("div", { class: "problem-head" }, el("span", {}, ...headline), el("span", { class: "sub", text: label })),
    el("div", { class: "problem-foot" }, el("span", { class: "sub", text: remedy }), silenceButton(problem, act)),
    silenceNote(problem),
  );
}

/**
 * @param {Problem} problem
 * @param {Act} act
 */
function silenceButton({ kind, subject, silencedUntil }, act) {
  return el("button", {
    "type": "button",
    "class": "quiet",
    "text": silencedUntil ? "End silence" : "Silence",
    "aria-label": silencedUntil ? `End silence of ${subject}` : `Silence ${subject}`,
    "data-key": `${kind} ${subject}`,
    "onclick": () => act(silencedUntil ? "end-silence" : "silence", subject),
  });
}

/** @param {Problem} problem */
function silenceNote({ silencedUntil, silencedBy, silenceReason }) {
  if (!silencedUntil) return null;
  const reason = silenceReason ? `: ${silenceReason}` : "";
  return el("div", { class: "sub silence", text: `Silenced until ${minute(at(silencedUntil))} by ${silencedBy}${reason}` });
}
