/* Recommendations: the verdicts of the node's contention answer. */
import { byId, el } from "./dom.js";
import { jobLink } from "./links.js";
import { local } from "./times.js";

const TONES = { change: "warn", look: "bad", normal: "normal" };
const drawn = {};

/** Takes the answer in. */
export function takeVerdicts(model, answer) {
  for (const each of answer?.indexers ?? []) model.verdicts.set(each.indexer, each.verdicts);
}

/** Current failures are left to the node's list of problems. */
export const isAdvice = (verdict) => verdict.level !== "normal" && verdict.kind !== "failing";

/** Fills the list below the problems, and returns the number of recommendations. */
export function drawAdvice(model) {
  const advised = advice(model);
  draw("advice-list", advised);
  return advised.length;
}

function advice(model) {
  const verdicts = [...model.verdicts.entries()].flatMap(([indexer, all]) => all.filter(isAdvice)
    .map((verdict) => ({ tone: TONES[verdict.level] ?? "warn", indexer, text: local(verdict.text) })));
  // An outage hits many at once.
  return [...Map.groupBy(verdicts, ({ text }) => text).values()].map((same) => ({ ...same[0], indexers: same.map((each) => each.indexer) }));
}

function draw(list, all) {
  const key = JSON.stringify(all);
  if (key === drawn[list]) return;
  drawn[list] = key;
  byId(list).replaceChildren(...all.slice(0, 8).map(({ tone, indexers = [], text }) => el("li", { "data-tone": tone },
    "Recommendation for ", ...indexers.flatMap((indexer, i) => [i ? ", " : null, jobLink(indexer)]), indexers.length ? ": " : null, text)),
  ...(all.length > 8 ? [el("li", { text: `and ${all.length - 8} more` })] : []));
}

/** All verdicts of one indexer. */
export function verdictList(verdicts) {
  return el("ul", { class: "advice" }, ...verdicts.map((verdict) => el("li", { "data-tone": TONES[verdict.level] ?? "warn", "data-verdict": verdict.kind, text: local(verdict.text) })));
}
