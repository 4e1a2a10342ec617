/* Everything of one run in a dialog: where and when, how it ended, what it said, and what else happened to its indexer meanwhile. */
import { el } from "./dom.js";
import * as ask from "./api.js";
import { eventItems } from "./feed.js";
import { jobLink } from "./links.js";
import { runName } from "./scope.js";
import { length, moment, whole } from "./times.js";
import { outcome, whyStarted } from "./words.js";

export class RunDetails {
  constructor(model, run, output) {
    this.model = model;
    this.run = run;
    this.title = `${runName(run)} on ${run.node}, ${moment(run.start)}`;
    this.facts = el("dl", { class: "facts" });
    this.events = el("ol", { class: "moments" });
    this.parts = [this.facts, output.node, el("section", {}, el("h3", { text: "Events during the run" }), this.events)];
    this.draw();
  }

  draw() {
    this.tick();
    this.#happened();
  }

  tick() {
    const { run, model } = this;
    const facts = [run.scope ? ["Kind", `${runName(run)}, which is no job's result`] : ["Job", jobLink(run.indexer)],
      ["Node", run.node], ["Started", `${moment(run.start)} (${whyStarted(run)})`],
      ["State", run.outcome ? `${outcome(run)}, after ${length(run.end - run.start)}` : `running for ${whole(model.now() - run.start)}`], ["Run", run.runId]];
    this.facts.replaceChildren(...facts.flatMap(([name, what]) => [el("dt", { text: name }), el("dd", { "data-fact": name }, what)]));
  }

  async #happened() {
    const { run, model } = this;
    const until = new Date((run.end ?? model.now()) + 1000).toISOString();
    const answer = await ask.history({ indexer: run.indexer, since: new Date(run.start - 1000).toISOString(), until, skips: true, limit: 200 }).catch(() => ({ events: [] }));
    this.events.replaceChildren(...eventItems(answer.events, model));
  }

  close() {}
}
