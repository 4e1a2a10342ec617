/* Renders the problems that the node reports. The page has no health rules of its own. */
import { el, required, say } from "./dom.js";
import { jobLink, toRun } from "./links.js";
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
 * @property {string | null} runId
 * @property {string | null} silencedUntil
 * @property {string | null} silencedBy
 * @property {string | null} silenceReason
 */

/** @typedef {(action: "silence" | "end-silence", subject: string) => void} Act */

/** On a phone, the folded list has only headlines, which leaves room for jobs on the first screen. */
const phone = matchMedia("(max-width: 40rem)");
const UNFOLDED = 5;
const UNFOLDED_ON_PHONE = 3;
let drawn = "";
let expanded = false;

/**
 * The summary, followed by the line of job output that explains it.
 * @param {Problem} problem
 */
export function problemText(problem) {
  return problem.output ? `${problem.summary}: ${problem.output}` : problem.summary;
}

/**
 * Lists the problems, the critical ones first and the silenced ones last.
 * @param {{problems: Problem[], indexers: Map<string, unknown>}} model
 * @param {Act} act
 */
export function drawProblems(model, act) {
  const key = JSON.stringify([model.problems, phone.matches, expanded]);
  if (key === drawn) return;
  drawn = key;
  const list = required("attention-list");
  const focused = list.contains(document.activeElement) ? document.activeElement?.getAttribute("data-key") : null;
  const problems = [...model.problems].sort((one, other) => rank(one) - rank(other));
  const folded = problems.slice(phone.matches ? UNFOLDED_ON_PHONE : UNFOLDED);
  const items = problems.map((problem) => {
    const node = item(problem, model.indexers.has(problem.subject), act);
    node.hidden = !expanded && folded.includes(problem);
    return node;
  });
  list.replaceChildren(...items);
  list.classList.toggle("folded", !expanded);
  if (focused) [...list.querySelectorAll("button")].find((button) => button.dataset.key === focused)?.focus();

  const toggle = required("more-problems");
  toggle.hidden = phone.matches ? problems.length === 0 : folded.length === 0;
  toggle.setAttribute("aria-expanded", String(expanded));
  say(toggle, expanded ? "Show less" : foldedText(folded));
  toggle.onclick = () => {
    expanded = !expanded;
    drawProblems(model, act);
  };
  phone.onchange = () => drawProblems(model, act);
}

/** @param {Problem} problem */
function rank({ silencedUntil, severity }) {
  return (silencedUntil ? 2 : 0) + (severity === "critical" ? 0 : 1);
}

/** @param {Problem[]} folded */
function foldedText(folded) {
  if (folded.length === 0) return "Show details";
  return `${folded.length} more: ${folded.map(({ subject, kind }) => `${subject} (${kind})`).join(", ")}`;
}

/**
 * @param {Problem} problem
 * @param {boolean} isJob whether the subject has a page to link to
 * @param {Act} act
 */
function item(problem, isJob, act) {
  const { kind, severity, subject, since, remedy, runId } = problem;
  const text = problemText(problem);
  const headline = isJob && text.startsWith(subject) ? [jobLink(subject), text.slice(subject.length)] : [text];
  const label = `${severity} · ${kind}${since ? ` since ${minute(at(since))}` : ""}`;
  const tone = severity === "critical" ? "bad" : "warn";
  const runLink = runId ? el("a", { class: "problem-run", href: toRun({ indexer: subject, runId }), text: "View run" }) : null;
  return el(
    "li",
    { "data-tone": problem.silencedUntil ? "dim" : tone, "data-kind": kind, "data-subject": subject },
    el("span", { class: "problem-text" }, ...headline),
    el("span", { class: "sub problem-label", text: label }),
    el("span", { class: "sub problem-remedy", text: remedy }),
    el("span", { class: "problem-actions" }, runLink, silenceButton(problem, act)),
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
