/* The page of one run: where and when it ran, how it ended, its output, and the job's events during it. */
import * as ask from "./api.js";
import { el, say } from "./dom.js";
import { eventItems } from "./feed.js";
import { jobLink } from "./links.js";
import { Output } from "./output.js";
import { Retry } from "./retry.js";
import { fold, foldCancellations } from "./runs.js";
import { runName } from "./scope.js";
import { dateAndTime, length, whole } from "./times.js";
import { token } from "./token.js";
import { kind, outcome, sender } from "./words.js";

/**
 * @typedef {object} Run what runs.js builds from a run's events
 * @property {string} runId
 * @property {string} indexer
 * @property {string} node
 * @property {number} start
 * @property {number | null} end
 * @property {string | null} outcome
 * @property {number | null} [exitCode]
 * @property {number} [durationMs]
 * @property {string | null} [detail]
 * @property {string} [source]
 * @property {string | null} [triggerId]
 * @property {string | null} [by]
 * @property {string | null} [slot]
 * @property {string} [scope]
 * @property {boolean} [stored] known only from the job's ledger, which has no exit code
 */

const FACTS = ["Job", "Node", "Started", "Duration", "Outcome", "Exit code", "Trigger", "Run"];

export class RunPage {
  /** @type {Run | undefined} */
  #fetched;
  /** @type {object[]} */
  #ownEvents = [];
  /** @type {Output | undefined} */
  #output;
  /** @type {string | null | undefined} */
  #outcomeOfEvents;
  #phase = "";
  /** @type {string | undefined} the token with which the error line was requested */
  #errorLineToken;
  #errorLine = "";
  #reason = el("p", { class: "why run-reason" });
  #closed = false;
  #retry = new Retry();
  #errorLineRetry = new Retry();
  #body = el("div", { class: "run-body" }, el("p", { class: "muted", text: "Loading…" }));
  #events = el("ol", { class: "moments" });
  #facts = new Map(FACTS.map((name) => [name, el("dd", { "data-fact": name })]));

  /**
   * @param {import("./model.js").Model} model
   * @param {string} job
   * @param {string} runId
   * @param {import("./output.js").AskToken} askToken
   */
  constructor(model, job, runId, askToken) {
    this.model = model;
    this.id = job;
    this.runId = runId;
    this.askToken = askToken;
    this.heading = el("h2", { tabindex: -1, text: `Run of ${job}` });
    this.parts = [el("div", { class: "section-head" }, this.heading, el("a", { href: "#/", text: "All jobs" })), this.#body];
    this.#load();
  }

  /**
   * The model follows the live events, so its copy is preferred unless it has fewer details.
   * @returns {Run | undefined}
   */
  #run() {
    const live = this.model.runs.get(this.runId);
    if (live?.indexer !== this.id || (live.stored && this.#fetched?.outcome)) return this.#fetched;
    return live;
  }

  async #load() {
    if (!this.#run() || this.#run()?.stored) {
      try {
        const { events } = await ask.run(this.id, this.runId);
        const runs = new Map();
        for (const event of [...events].reverse()) fold(runs, event);
        this.#fetched = runs.get(this.runId);
        this.#ownEvents = events;
      } catch (failure) {
        if (!this.#run()) return this.#showFailure(/** @type {ask.ApiError} */ (failure));
      }
    }
    const run = this.#run();
    if (!run) return this.#showFailure(new ask.ApiError(404, `No event of run ${this.runId} is recorded.`));
    if (!this.#closed) this.#show(run);
  }

  /** @param {ask.ApiError} failure */
  #showFailure({ status, message }) {
    const text = status === 404 ? message : `Run ${this.runId} could not be loaded: ${message}`;
    const retry = () => (status === 401 ? this.askToken(() => this.#load()) : this.#load());
    const button = el("button", { "type": "button", "class": "quiet", "data-focus": "retry", "onclick": retry, "text": status === 401 ? "Enter the token" : "Try again" });
    const panel = el("div", { class: "panel" }, el("p", { class: "error", role: "alert", text }), el("p", {}, button));
    if (!panel.isEqualNode(this.#body.firstChild)) this.#body.replaceChildren(panel);
    // A run is also not found while Redis or its node is down.
    this.#retry.later(() => this.#load());
  }

  /** @param {Run} run */
  #show(run) {
    this.#retry.reset();
    this.#output?.close();
    this.#fetched ??= run; // The model forgets old runs.
    this.#output = new Output(run, () => this.#isRunning(this.#run() ?? run), this.askToken);
    const hasPage = !run.scope && this.model.indexers.has(run.indexer);
    this.#facts.get("Job").replaceChildren(hasPage ? jobLink(run.indexer) : el("span", { text: runName(run) }));
    say(this.heading, `Run of ${runName(run)}`);
    const facts = [...this.#facts].map(([name, value]) => el("div", {}, el("dt", { text: name }), value));
    this.#body.replaceChildren(
      this.#reason,
      el("dl", { class: "panel run-facts" }, ...facts),
      el("section", { class: "panel" }, el("h3", { text: "Output" }), this.#output.node),
      el("section", { class: "panel" }, el("h3", { text: "Events during the run" }), this.#events),
    );
    this.tick();
    this.#drawEvents(run);
  }

  /** Call when the job may have changed. */
  draw() {
    this.tick();
    const run = this.#run();
    if (run && this.#output && (this.#isRunning(run) || run.outcome !== this.#outcomeOfEvents)) this.#drawEvents(run);
  }

  /** Call when a store has returned. */
  recovered() {
    const run = this.#run();
    if (this.#output && run?.outcome) this.#drawEvents(run);
    else this.#load();
  }

  tick() {
    const run = this.#run();
    if (!run || !this.#output) return;
    const running = this.#isRunning(run);
    const values = {
      "Node": run.node,
      "Started": dateAndTime(run.start),
      "Duration": running ? `${whole(this.model.now() - run.start)} so far` : duration(run),
      "Outcome": run.outcome || running ? outcome({ ...run, exitCode: null }) : "no result is recorded",
      "Exit code": run.exitCode ?? "–",
      "Trigger": sender(run) + (run.triggerId ? `, id ${run.triggerId}` : "") + (run.slot ? `, slot ${run.slot}` : ""),
      "Run": run.runId,
    };
    for (const [name, value] of Object.entries(values)) say(this.#facts.get(name), value);
    this.#facts.get("Outcome").dataset.kind = run.outcome || running ? kind(run) : "cut";
    const phase = `${running} ${run.outcome}`;
    if (this.#phase && this.#phase !== phase) this.#output.reload();
    this.#phase = phase;
    this.#output.tick();
    if (kind(run) === "failed") this.#drawReason(run);
  }

  /**
   * Shows the line that `status` shows. The job's ledger has it for the latest failure; otherwise the node picks it from the output.
   * @param {Run} run
   */
  async #drawReason(run) {
    const last = this.model.indexers.get(run.indexer)?.lock?.lastRun;
    const stored = last?.failingRun === run.runId ? last.error : null;
    const known = stored ?? run.detail;
    if (!known && (token.fromProxy || token.get()) && this.#errorLineToken !== token.get()) {
      this.#errorLineToken = token.get();
      // The output section reports a failure of the same request.
      const { errorLine } = await ask.output(run).catch(() => ({}));
      this.#errorLine = errorLine ?? "";
      if (errorLine === undefined) this.#errorLineRetry.later(() => (this.#errorLineToken = undefined));
    }
    say(this.#reason, known || this.#errorLine);
  }

  /**
   * A run without a result may have died long ago. Only its lock shows that it is still running.
   * @param {Run} run
   */
  #isRunning(run) {
    const lock = this.model.indexers.get(run.indexer)?.lock;
    return !run.outcome && Boolean(lock?.held && lock.holderOwner?.includes(run.runId));
  }

  /** @param {Run} run */
  async #drawEvents(run) {
    this.#outcomeOfEvents = run.outcome;
    const since = new Date(run.start - 1000).toISOString();
    const until = new Date((run.end ?? this.model.now()) + 1000).toISOString();
    const ownOnly = !run.end && !this.#isRunning(run) && this.#ownEvents.length > 0;
    try {
      const { events } = ownOnly ? { events: [] } : await ask.history({ indexer: run.indexer, since, until, skips: true, limit: 200 });
      // The model lacks old runs, and a run's own events may not say that it was cancelled.
      const runs = new Map(this.model.runs).set(run.runId, run);
      foldCancellations(runs, events);
      this.#events.replaceChildren(...eventItems(events.length > 0 ? events : this.#ownEvents, { runs, indexers: this.model.indexers }));
      this.tick();
    } catch (failure) {
      this.#events.replaceChildren(el("li", { class: "error note", text: `The events could not be loaded: ${/** @type {Error} */ (failure).message}` }));
      this.#retry.later(() => this.#drawEvents(this.#run() ?? run));
    }
  }

  close() {
    this.#closed = true;
    this.#retry.close();
    this.#errorLineRetry.close();
    this.#output?.close();
  }
}

/**
 * The end of an abandoned run is only the start of the next known one.
 * @param {Run} run
 */
function duration({ outcome, durationMs, start, end }) {
  return end === null || outcome === "abandoned" ? "unknown" : length(durationMs ?? end - start);
}
