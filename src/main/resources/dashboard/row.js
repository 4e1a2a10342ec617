/* One indexer's row. Rebuilds only the parts whose content has changed; what moves touches two texts and a bar. */
import { el, mark, say } from "./dom.js";
import { canCancel } from "./cancel.js";
import { jobLink } from "./links.js";
import { has, intoRun, state, stateWords } from "./state.js";
import { strip } from "./marks.js";
import { at, length, minute, whole } from "./times.js";

export class Row {
  #drawn = {};

  /** `act(name, id)`: trigger · pause · cancel */
  constructor(indexer, act) {
    this.id = indexer.id;
    this.visible = true;
    const cell = (name, label, ...children) => el("div", { role: "cell", class: `cell cell-${name}`, "data-label": label }, ...children);
    this.badge = el("span", { class: "badge" });
    this.sub = el("div", { class: "sub" });
    this.tags = el("span", { class: "tags" });
    this.progress = el("span", { class: "num" });
    this.progressBar = bar();
    this.strip = el("div");
    this.usual = el("div", { class: "sub" });
    this.pauseButton = el("button", { type: "button", class: "quiet", onclick: () => act("pause", this.id) });
    this.triggerButton = el("button", { type: "button", class: "quiet", "aria-label": `Trigger ${indexer.id}`, onclick: () => act("trigger", this.id), text: "Trigger" });
    this.cancelButton = el("button", { type: "button", class: "quiet", "aria-label": `Cancel ${indexer.id}`, onclick: () => act("cancel", this.id), text: "Cancel" });
    this.node = el("div", { role: "row", class: "row", "data-indexer": indexer.id },
      cell("name", "Job",
        jobLink(indexer.id, { class: "name" }),
        el("div", { class: "sub", text: indexer.groups.length ? `group ${indexer.groups.join(", ")}` : "" })),
      cell("state", "State", this.badge, this.tags, this.sub),
      cell("progress", "Progress", this.progress, this.progressBar.track),
      cell("runs", "Last runs", this.strip, this.usual),
      cell("actions", "Actions", el("div", { class: "row-actions" }, this.cancelButton, this.triggerButton, this.pauseButton)));
  }

  /** All of it, where it has changed. */
  draw(indexer, model) {
    this.tick(indexer, model);
    this.#once("strip", indexer.runs.map((run) => run.runId + run.outcome).join() , () => this.strip.replaceChildren(strip(indexer.runs)));
    say(this.usual, indexer.usualMs === null || indexer.usualMs === undefined ? "" : `usually ${length(indexer.usualMs)}`);
    this.cancelButton.hidden = !canCancel(indexer);
    this.triggerButton.hidden = this.pauseButton.hidden = indexer.removed;
    const paused = Boolean(indexer.lock?.paused);
    say(this.pauseButton, paused ? "Resume" : "Pause");
    mark(this.pauseButton, "aria-label", `${paused ? "Resume" : "Pause"} ${indexer.id}`);
  }

  /** What moves by itself. */
  tick(indexer, model) {
    const now = Date.now();
    const present = state(indexer);
    mark(this.node, "data-state", present);
    mark(this.badge, "data-state", present);
    const [badge, sub] = stateWords(indexer, model, now);
    say(this.badge, badge);
    say(this.sub, [sub, ...plans(indexer)].filter(Boolean).join(" · "));
    // The list of problems has the details, so the row only names their kinds.
    const tags = [...new Set(indexer.problems.map((problem) => problem.kind))].filter((kind) => kind !== badge);
    if (indexer.removed) tags.unshift("removed from the configuration");
    this.#once("tags", tags.join(), () => this.tags.replaceChildren(...tags.map((text) => el("span", { class: "tag", text }))));
    this.#progress(indexer, now);
  }

  #progress(indexer, now) {
    const into = intoRun(indexer, now);
    const usual = indexer.usualMs;
    if (into === null) say(this.progress, "–");
    else if (!usual || into > usual) say(this.progress, `${whole(into)} so far`);
    else say(this.progress, `${whole(into)} · ${Math.round((into / usual) * 100)} %`);
    this.progressBar.show(into === null || !usual ? null : into / usual, has(indexer, "hung") ? "bad" : "",
      `progress of ${indexer.id} relative to its usual duration`, usual ? `${length(into ?? 0)} of about ${length(usual)}` : "");
  }

  #once(part, key, draw) {
    if (this.#drawn[part] === key) return;
    this.#drawn[part] = key;
    draw();
  }
}

function bar() {
  const fill = el("div", { class: "bar-fill" });
  const track = el("div", { class: "bar", role: "progressbar", "aria-valuemin": 0, "aria-valuemax": 100 }, fill);
  track.hidden = true;
  return { track, show: (share, tone, label, words) => show(track, fill, share, tone, label, words) };
}

function show(track, fill, share, tone, label, words) {
  if (track.hidden !== (share === null)) track.hidden = share === null;
  if (share === null) return;
  const part = Math.max(0, Math.min(1, share));
  fill.style.transform = `scaleX(${part.toFixed(3)})`;
  mark(fill, "data-tone", tone || null);
  mark(track, "aria-label", label);
  mark(track, "aria-valuenow", Math.round(part * 100));
  mark(track, "aria-valuetext", words);
}

function plans(indexer) {
  const count = indexer.lock?.backlog;
  const next = at(indexer.lock?.nextScheduledAt);
  return [Number.isFinite(count) && `backlog ${count}`, Number.isFinite(next) && `next ${minute(next)}`];
}
