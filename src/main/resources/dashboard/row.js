/* One indexer's row. Rebuilds only the parts whose content has changed. */
import { el, mark, say } from "./dom.js";
import { canCancel } from "./cancel.js";
import { jobLink } from "./links.js";
import { isBrieflyBusy } from "./order.js";
import { nextText, scheduleText } from "./schedule.js";
import { canTrigger, isDisabled, state, stateWords } from "./state.js";
import { lastDurationText, strip } from "./marks.js";
import { backlog, outcome } from "./words.js";

export class Row {
  #drawn = {};

  /** `act(name, id)`: trigger · pause · resume · cancel */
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
    this.duration = el("span", { class: "duration num" });
    this.description = el("div", { class: "sub description" });
    const button = (name, text, slot = name) => el("button", { type: "button", class: "quiet", "data-focus": `${slot} ${this.id}`, "aria-label": `${text} ${this.id}`, onclick: () => act(name, this.id), text });
    this.triggerButton = button("trigger", "Trigger");
    this.cancelButton = button("cancel", "Cancel", "trigger");
    this.pauseButton = button("pause", "Pause");
    this.resumeButton = button("resume", "Resume", "pause");
    this.node = el("div", { role: "row", class: "row", "data-indexer": indexer.id, "data-focus-fallback": ".name" },
      cell("name", "Job", jobLink(indexer.id, { class: "name" }), this.description),
      cell("state", "State", this.badge, this.tags, this.sub),
      cell("schedule", "Schedule", this.schedule, this.next),
      cell("runs", "Last runs", this.strip, this.duration),
      cell("actions", "Actions", el("div", { class: "row-actions" }, this.triggerButton, this.cancelButton, this.pauseButton, this.resumeButton)));
  }

  /** All of it, where it has changed. */
  draw(indexer, model) {
    this.tick(indexer, model);
    this.#once("strip", indexer.runs.map((run) => run.runId + outcome(run) + run.durationMs).join(), () => this.strip.replaceChildren(strip(indexer.runs)));
    say(this.duration, lastDurationText(indexer.runs));
    const last = indexer.runs[0];
    // The benchmark measures with this how soon an event becomes visible.
    mark(this.node, "data-changed-at", last ? last.end ?? last.start : null);
    say(this.description, indexer.description ?? "");
    say(this.schedule, indexer.removed ? "" : scheduleText(indexer));
    say(this.next, nextText(indexer));
    // A row has room for two buttons. The job's dialog has the others.
    const paused = Boolean(indexer.lock?.paused);
    this.triggerButton.hidden = !canTrigger(indexer) || paused || Boolean(indexer.lock?.held);
    this.pauseButton.hidden = indexer.removed || paused || isDisabled(indexer) || (canCancel(indexer) && !this.triggerButton.hidden);
    this.cancelButton.hidden = !canCancel(indexer);
    this.resumeButton.hidden = indexer.removed || !paused;
  }

  /** What moves by itself. */
  tick(indexer, model) {
    const now = Date.now();
    const present = state(indexer);
    mark(this.node, "data-state", present);
    mark(this.badge, "data-state", present);
    const [badge, sub] = stateWords(indexer, model, now);
    say(this.badge, badge);
    say(this.sub, [sub, Number.isFinite(indexer.lock?.backlog) && `backlog ${backlog(indexer.lock)}`].filter(Boolean).join(" · "));
    const isBrief = isBrieflyBusy(indexer, model.now()) && !Number.isFinite(indexer.lock?.backlog);
    this.sub.classList.toggle("brief", isBrief);
    mark(this.sub, "title", isBrief ? this.sub.textContent : null);
    // The list of problems has the details, so the row only names their kinds.
    const tags = [...new Set(indexer.problems.map((problem) => problem.kind))].filter((kind) => kind !== badge);
    if (indexer.lock?.paused && present !== "paused" && !tags.includes("paused")) tags.unshift("paused");
    if (indexer.silence) tags.push("silenced");
    if (isDisabled(indexer) && present !== "disabled") tags.unshift("disabled");
    if (indexer.removed) tags.unshift("not in this configuration");
    this.#once("tags", tags.join(), () => this.tags.replaceChildren(...tags.map((text) => el("span", { class: "tag", text }))));
  }

  #once(part, key, draw) {
    if (this.#drawn[part] === key) return;
    this.#drawn[part] = key;
    draw();
  }
}
