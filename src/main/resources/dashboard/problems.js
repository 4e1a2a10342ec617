/* Renders the problems that the node reports. The page has no health rules of its own. */
import { drawAdvice } from "./advice.js";
import { el, required, say } from "./dom.js";
import { jobLink, toRun } from "./links.js";
import { at, dateAndTime, moment } from "./times.js";
import { token } from "./token.js";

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

/** @typedef {Pick<Problem, "subject" | "silencedUntil" | "silencedBy" | "silenceReason">} Silence */

/** @typedef {(action: "silence" | "end-silence", subject: string) => void} Act */

const phone = matchMedia("(max-width: 40rem)");
/** The folded list has only this many headlines, which leaves room for jobs on the first screen. */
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
 * Lists the problems, the critical ones first. Remedies, silences and recommendations are folded away.
 * @param {{problems: Problem[], silences: Silence[], indexers: Map<string, unknown>}} model
 * @param {Act} act
 */
export function drawProblems(model, act) {
  const recommendations = drawAdvice(model);
  const key = JSON.stringify([model.problems, model.silences, recommendations, phone.matches, expanded, token.isUsable()]);
  if (key === drawn) return;
  drawn = key;
  const list = required("attention-list");
  const problems = [...model.problems].sort((one, other) => rank(one) - rank(other));
  const unfolded = phone.matches ? UNFOLDED_ON_PHONE : UNFOLDED;
  const folded = problems.filter((problem, place) => problem.silencedUntil || place >= unfolded);
  const items = problems.map((problem) => {
    const node = item(problem, model.indexers.has(problem.subject), act);
    node.hidden = !expanded && folded.includes(problem);
    return node;
  });
  const idle = model.silences.filter((silence) => !problems.some(({ subject }) => subject === silence.subject));
  list.replaceChildren(...items, ...idle.map((silence) => silenceItem(silence, act)));
  list.classList.toggle("folded", !expanded);
  required("advice-list").hidden = !expanded || recommendations === 0;

  const toggle = required("more-problems");
  toggle.hidden = problems.length + idle.length + recommendations === 0;
  toggle.setAttribute("aria-expanded", String(expanded));
  say(toggle, expanded ? "Show less" : foldedText([...folded, ...idle], recommendations));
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

/**
 * @param {(Silence & {kind?: string})[]} folded
 * @param {number} recommendations
 */
function foldedText(folded, recommendations) {
  const open = folded.filter(({ silencedUntil }) => !silencedUntil);
  const silenced = folded.filter(({ silencedUntil }) => silencedUntil);
  const parts = [
    open.length > 0 && `${open.length} more: ${names(open)}`,
    silenced.length > 0 && `${silenced.length} silenced: ${names(silenced)}`,
    recommendations > 0 && `${recommendations} ${recommendations === 1 ? "recommendation" : "recommendations"}`,
  ];
  return parts.filter(Boolean).join(" · ") || "Show details";
}

/** @param {{subject: string, kind?: string}[]} problems */
function names(problems) {
  return problems.map(({ subject, kind }) => (kind ? `${subject} (${kind})` : subject)).join(", ");
}

/**
 * @param {Problem} problem
 * @param {boolean} isJob whether the subject has a page to link to
 * @param {Act} act
 */
function item(problem, isJob, act) {
  const { kind, severity, subject, since, remedy, runId } = problem;
  const text = problemText(problem);
  const headline = isJob && text.startsWith(subject) ? [jobLink(subject, { "data-focus": `job ${kind} ${subject}` }), text.slice(subject.length)] : [text];
  const label = `${severity} · ${kind}${since ? ` since ${moment(at(since))}` : ""}`;
  const hidesOutput = runId && !problem.output && ["failing", "unexpected-output"].includes(kind) && !token.isUsable();
  const hint = hidesOutput ? el("span", { class: "sub problem-hint", text: " Enter the token to see the reason." }) : null;
  const tone = severity === "critical" ? "bad" : "warn";
  const runLink = runId ? el("a", { "class": "problem-run", "href": toRun({ indexer: subject, runId }), "data-focus": `run ${kind} ${subject}`, "text": "View run" }) : null;
  return el(
    "li",
    { "data-tone": problem.silencedUntil ? "dim" : tone, "data-kind": kind, "data-subject": subject },
    el("span", { class: "problem-text" }, ...headline, hint),
    el("span", { class: "sub problem-label", text: label }),
    el("span", { class: "problem-actions" }, runLink, silenceButton(problem, act)),
    el("span", { class: "sub problem-remedy", text: remedy }),
    silenceNote(problem),
  );
}

/**
 * A silence outlasts the problem that it was set for, and would hide the next one.
 * @param {Silence} silence
 * @param {Act} act
 */
function silenceItem(silence, act) {
  return el(
    "li",
    { "data-tone": "dim", "data-subject": silence.subject, "hidden": !expanded },
    el("span", { class: "problem-text", text: `New problems of ${silence.subject} are not notified` }),
    el("span", { class: "sub problem-label", text: "no problem now" }),
    el("span", { class: "problem-actions" }, silenceButton(silence, act)),
    silenceNote(silence),
  );
}

/**
 * @param {Silence & {kind?: string}} problem
 * @param {Act} act
 */
function silenceButton({ kind = "silence", subject, silencedUntil }, act) {
  return el("button", {
    "type": "button",
    "class": "quiet",
    "text": silencedUntil ? "End silence" : "Silence",
    "aria-label": silencedUntil ? `End silence of ${subject}` : `Silence ${subject}`,
    "data-focus": `${kind} ${subject}`,
    "onclick": () => act(silencedUntil ? "end-silence" : "silence", subject),
  });
}

/** @param {Silence} silence */
function silenceNote(silence) {
  return silence.silencedUntil ? el("div", { class: "sub silence", text: `Silenced ${silenceText(silence)}` }) : null;
}

/** @param {Silence} silence */
export function silenceText({ silencedUntil, silencedBy, silenceReason }) {
  return `until ${dateAndTime(at(silencedUntil))} by ${silencedBy}${silenceReason ? `: ${silenceReason}` : ""}`;
}
