/* A job's dialog: its problems, output, actions, settings and runs, with the details of its lock folded away. */
import { el, say } from "./dom.js";
import { isAdvice, verdictList } from "./advice.js";
import { canCancel } from "./cancel.js";
import { ContentionLoader } from "./contention.js";
import { toRun } from "./links.js";
import { Output } from "./output.js";
import { silenceText } from "./problems.js";
import { JobRecord } from "./record.js";
import { isSkipped, scheduleText } from "./schedule.js";
import { SkipPeriods } from "./skips.js";
import { canTrigger, isDisabled, leaseLeft, problemLines, renewedAgo, skipsToday, state, stateWords, waiters } from "./state.js";
import { judged } from "./judge.js";
import { backlog, revoked, whySkipped } from "./words.js";
import { ago, at, dateAndTime, left, length, local, moment } from "./times.js";

const NOT_STARTABLE = "refused, because no live node can start this job";

export class Details {
  #record;
  #output = null;
  #outputSection = el("section", { tabindex: -1 });
  #skips = new SkipPeriods();
  #contention;

  constructor(model, id, actions) {
    this.model = model;
    this.id = id;
    this.actions = actions;
    this.#contention = new ContentionLoader(id, (report) => this.#showReport(report), (message) => this.#skips.showFailure(message));
    this.why = el("p", { class: "why" });
    this.facts = el("dl", { class: "facts" });
    this.lockFacts = el("dl", { class: "facts" });
    this.remedy = el("p", { class: "sub" });
    this.advice = el("section", { hidden: true });
    const button = (name, text, style) => el("button", { type: "button", class: style, onclick: () => actions.act(name, id), text });
    this.trigger = button("trigger", "Trigger…", "quiet");
    this.pause = el("button", { type: "button", class: "quiet", onclick: () => actions.act(this.pause.dataset.action, id) });
    this.cancel = button("cancel", "Cancel…", "quiet");
    this.release = button("release", "Release lock…", "quiet");
    this.endSilence = button("end-silence", "End silence", "quiet");
    this.#record = new JobRecord(model, id);
    this.parts = [el("div", {}, this.why, this.remedy), this.#outputSection,
      el("div", { class: "dialog-actions", "data-focus-fallback": "button" }, this.trigger, this.pause, this.cancel, this.release, this.endSilence),
      this.facts, this.#record.node, this.#skips.node,
      this.advice, el("details", {}, el("summary", { text: "Lock details" }), this.lockFacts)];
    this.draw();
  }

  /** Follows the newest run, such as one that was triggered from this dialog. */
  #drawOutput(run) {
    if (!run) return this.#outputSection.replaceChildren(el("p", { class: "muted", text: "No run is recorded." }));
    if (this.#output?.run.runId === run.runId) return;
    this.#output?.close();
    this.#output = new Output(run, () => !run.outcome, (then) => this.actions.askToken(then));
    const link = el("a", { href: toRun(run), "data-focus": "newest run", text: `run started at ${dateAndTime(run.start)} on ${run.node}` });
    this.#outputSection.replaceChildren(el("h3", {}, "Output of the ", link), this.#output.node);
  }

  /** Draws what may have changed. */
  draw() {
    const indexer = this.model.indexers.get(this.id);
    this.#drawOutput(indexer.runs[0]);
    this.tick();
    this.#record.draw(indexer.runs, indexer.usualMs);
    this.trigger.hidden = !canTrigger(indexer);
    this.pause.hidden = indexer.removed;
    this.cancel.hidden = !canCancel(indexer);
    this.release.hidden = !indexer.lock?.held;
    this.endSilence.hidden = !indexer.silence;
    this.pause.dataset.action = indexer.lock?.paused ? "resume" : "pause";
    this.pause.textContent = indexer.lock?.paused ? "Resume" : "Pause…";
  }

  tick() {
    const indexer = this.model.indexers.get(this.id);
    this.#output?.tick();
    // A report from during an outage is partial.
    const storeChanges = [...this.model.stores.values()].map((store) => at(store.since) || 0);
    this.#contention.update(Math.max(indexer.reportOutdatedAt, ...storeChanges));
    this.#record.update(`${storeChanges} ${indexer.lastSkip?.reason === "paused" && indexer.lastSkip.at}`);
    this.#skips.update(indexer);
    say(this.why, problemLines(indexer));
    say(this.remedy, indexer.problems.map((problem) => problem.remedy).join(" · "));
    drawFacts(this.facts, this.#facts(indexer));
    drawFacts(this.lockFacts, this.#lockFacts(indexer));
  }

  #facts(indexer) {
    const now = Date.now();
    const lock = indexer.lock;
    const [badge, sub] = stateWords(indexer, this.model, now);
    return [
      ...(indexer.description ? [["Description", indexer.description]] : []),
      ["State", `${badge}${sub ? `, ${sub}` : ""}`],
      ...(indexer.silence ? [["Silenced", silenceText(indexer.silence)]] : []),
      ...(indexer.removed ? [["Configuration", "The job was removed, or only other nodes define it. It is listed until this run ends."]] : []),
      ["Command", lock?.command === "" ? "none" : (lock?.commandLine ?? lock?.command ?? "hidden until you enter the token")],
      ...(indexer.removed ? [] : [["Schedule", scheduleText(indexer)], ["Timeout", indexer.timeoutMs ? length(indexer.timeoutMs) : "none"]]),
      ...extras(indexer),
      ...(isDisabled(indexer) ? [["Triggers", "skipped, because the configuration has enabled: false"]] : []),
      ...(lock?.startable === false && !indexer.removed && !isDisabled(indexer) ? [["Triggers", NOT_STARTABLE]] : []),
      ...(lock?.lastRun && !lock.lastRun.scope ? [["Last trigger", [lock.lastRun.source, lock.lastRun.triggerId].filter(Boolean).join(", id ")]] : []),
      ...this.#waits(indexer),
      ...(indexer.usualMs ? [["Usual duration", `${length(indexer.usualMs)} (median of recent successful runs)`]] : []),
      ...(indexer.groups.length ? [["Group", indexer.groups.join(", ")]] : []),
    ];
  }

  #lockFacts(indexer) {
    return [
      ...(indexer.lock?.held ? [["Lock holder", holder(indexer.lock)], ["Lease", alive(indexer, Date.now())]] : []),
      ["Skips in 24 h", indexer.lastSkip ? `${skipsToday(indexer)}, last at ${moment(at(indexer.lastSkip.at))} on ${indexer.lastSkip.node}: ${whySkipped(judged(indexer.lastSkip, this.model))}.` : "none"],
      ["Settings", `ttl ${length(indexer.ttlMs)}, heartbeat ${length(indexer.heartbeatMs)}, minInterval ${length(indexer.minIntervalMs)}, whenBusy ${indexer.whenBusy}`],
    ];
  }

  #waits(indexer) {
    const own = indexer.lock?.waiting || indexer.queued.length ? [`another run of this job${indexer.lock?.waiting?.since ? `, since ${moment(at(indexer.lock.waiting.since))}` : ""}`] : [];
    const others = waiters(indexer, this.model).map((other) => other.id);
    const all = [...own, ...others].join("; ");
    return all ? [["Waiting", all]] : [];
  }

  #showReport(report) {
    this.#skips.show(report);
    const advice = (report.indexers[0]?.verdicts ?? []).filter(isAdvice);
    this.advice.hidden = advice.length === 0;
    this.advice.replaceChildren(el("h3", { text: "Recommendations" }), verdictList(advice));
  }

  close() {
    this.#output?.close();
    this.#record.close();
  }
}

function drawFacts(list, facts) {
  const key = JSON.stringify(facts);
  if (list.dataset.key === key) return;
  list.dataset.key = key;
  list.replaceChildren(...facts.flatMap(([name, text]) => [el("dt", { text: name }), el("dd", { "data-fact": name, text })]));
}

function holder(lock) {
  if (revoked(lock.holderOwner)) return "none: the lock was revoked and is free when its holder has stopped";
  return lock.holder ? `${lock.holder} (${lock.holderOwner})` : `an external program: ${lock.holderOwner}`;
}

function alive(indexer, now) {
  const rest = leaseLeft(indexer, now);
  if (rest === null) return "no expiry";
  if (state(indexer) === "revoked") return `revoked; expires in ${left(rest)}`;
  const renewed = ago(renewedAgo(indexer, now));
  if (state(indexer) === "silent") return `last renewed ${renewed}; the lock expires in ${left(rest)}`;
  return `${indexer.lock.holder ? `renewed ${renewed}; ` : ""}expires in ${left(rest)}`;
}

const EXTRAS = { backlog: "Backlog", backlogFaults: "View faults", magentoLock: "Locked by another process", reindexes: "Reindexes", nextScheduledAt: "Next scheduled", nextExpectedAt: "Next expected" };

const nextTime = (indexer, time) => dateAndTime(time) + (isSkipped(indexer, time) ? ", skipped because of the pause" : "");

function extras(indexer) {
  const all = { ...indexer.lock };
  if (String(all.reindexes) === indexer.id) delete all.reindexes;
  if (Number.isFinite(all.backlog)) all.backlog = backlog(all);
  return Object.entries(EXTRAS).filter(([field]) => all[field] !== null && all[field] !== undefined && String(all[field]) !== "")
    .map(([field, name]) => [name, field.endsWith("At") ? nextTime(indexer, at(all[field])) : local(Array.isArray(all[field]) ? all[field].join(", ") : all[field])]);
}
