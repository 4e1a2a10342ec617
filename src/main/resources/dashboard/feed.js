/* Lists events as sentences. */
import { el } from "./dom.js";
import { judged, together } from "./judge.js";
import { toRun } from "./links.js";
import { line, skipsLine } from "./words.js";
import { at, moment } from "./times.js";

/** One item for an event, or for the skips of one indexer in one second. */
function item(events, model) {
  const list = events.map((event) => judged(event, model));
  const event = list[0];
  const [tone, before, indexer, after] = list.length > 1 ? skipsLine(list) : line(event);
  const name = event.runId ? el("a", { href: toRun(event), "data-focus": `${event.event} ${event.runId}`, text: indexer }) : indexer;
  return el("li", { "data-tone": tone || null, "data-event": event.event },
    el("time", { datetime: event.at, text: moment(at(event.at)) }),
    el("span", { class: "what" }, before, indexer ? el("b", {}, name) : null, after));
}

/** Items for events, the newest first. */
export function eventItems(events, model) {
  const groups = new Map();
  for (const event of events) {
    const name = together(event) ?? Symbol("alone");
    groups.set(name, [...(groups.get(name) ?? []), event]);
  }
  return [...groups.values()].map((group) => item(group, model));
}
