/* One indexer's row. Rebuilds only the parts whose content has changed. */
import { el, mark, say } from "./dom.js";
import { canCancel } from "./cancel.js";
import { jobLink } from "./links.js";
import { scheduleText } from "./schedule.js";
import { state, stateWords } from "./state.js";
import { strip } from "./marks.js";
import { at, moment } from "./times.js";
import { outcome } from "./words.js";

export class Row {
  #drawn = {};

  /** `act(name, id)`: pause (which also resumes) · cancel */
  constructor(indexer, act) {
    this.id = indexer.id;
    this.visible = true;
    const cell = (name, label, ...children) => el("div", { role: "cell", class: `cell cell-${name}`, "data-label": label }, ...children);
    this.badge = el("span", { class: "badge" });
    this.sub = el("span", { class: "sub" });
    this.tags = el("span", { class: "tags" });
    this.schedule = el("span");
    this.next = el("span", { class: "sub" });
    this.strip = el("div");
    this.resumeButton = el("button", { type: "button", class: "quiet", "aria-label": `Resume ${indexer.id}`, onclick: () => act("pause", this.id), text: "Resume" });
    this.cancelButton = el("button", { type: "button", class: "quiet", "aria-label": `Cancel ${indexer.id}`, onclick: () => act("cancel", this.id), text: "Cancel" });
    this.node = el("div", { role: "row", class: "row", "data-indexer": indexer.id },
      cell("name", "Job", jobLink(indexer.id, { class: "name" })),
      cell("state", "State", this.badge, this.tags, this.sub),
      cell("schedule", "Schedule", this.schedule, this.next),
      cell("runs", "Last runs", this.strip),
      cell("actions", "Actions", el("div", { class: "row-actions" }, this.cancelButton, this.resumeButton)));
  }

  /** All of it, where it has changed. */
  draw(indexer, model) {
    this.tick(indexer, model);
    this.#once("strip", indexer.runs.map((run) => run.runId + outcome(run)).join(), () => this.strip.replaceChildren(strip(indexer.runs)));
    const last = indexer.runs[0];
    // The benchmark measures with this how soon an event becomes visible.
    mark(this.node, "data-changed-at", last ? last.end ?? last.start : null);
    const next = at(indexer.lock?.nextScheduledAt);
    say(this.schedule, indexer.removed ? "" : scheduleText(indexer));
    say(this.next, Number.isFinite(next) ? `next ${moment(next)}` : "");
    this.cancelButton.hidden = !canCancel(indexer);
    this.resumeButton.hidden = indexer.removed || !indexer.lock?.paused;
  }

  /** What moves by itself. */
  tick(indexer, model) {
    const now = Date.now();
    const present = state(indexer);
    mark(this.node, "data-state", present);
    mark(this.badge, "data-state", present);
    const [badge, sub] = stateWords(indexer, model, now);
    say(this.badge, badge);
    const backlog = indexer.lock?.backlog;
    say(this.sub, [sub, Number.isFinite(backlog) && `backlog ${backlog}`].filter(Boolean).join(" · "));
    // The list of problems has the details, so the row only names their kinds.
    const tags = [...new Set(indexer.problems.map((problem) => problem.kind))].filter((kind) => kind !== badge);
    if (indexer.removed) tags.unshift("removed from the configuration");
    this.#once("tags", tags.join(), () => this.tags.replaceChildren(...tags.map((text) => el("span", { class: "tag", text }))));
  }

  #once(part, key, draw) {
    if (this.#drawn[part] === key) return;
    this.#drawn[part] = key;
    draw();
  }
}
