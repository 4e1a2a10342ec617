/* What a run has printed, from whichever server ran it; while it goes on, again every few seconds. */
import { el, say } from "./dom.js";
import * as ask from "./api.js";
import { moment, whole } from "./times.js";
import { token } from "./token.js";

const AGAIN_MS = 2000;

export class Output {
  #timer = 0;
  #closed = false;

  /** `run`: null where there was none; `askToken(then)`: asks the user for the token */
  constructor(run, model, askToken) {
    this.model = model;
    this.run = run;
    this.askToken = askToken;
    this.box = el("div");
    this.node = el("section", {}, el("h3", { text: run ? `Output of the run started at ${moment(run.start)} on ${run.node}` : "Output" }), this.box);
    this.load();
  }

  async load() {
    if (!this.run) return this.#say("No run is recorded.");
    const { node, indexer, runId, source } = this.run;
    if (source === "exec") return this.#say("This run used exec, which keeps no output.");
    if (!this.model.sharesOutput && node !== this.model.node) {
      return this.#say(`The output is on ${node}. Run there: indexer-coordinator logs ${indexer} --run=${runId}`);
    }
    if (!token.get()) return this.#locked();
    const ended = Boolean(this.run.outcome);
    try {
      this.#show(await ask.output(this.run));
    } catch (failure) {
      if (failure.status === 401) return this.#locked();
      if (!this.text) this.#say(failure.message);
    }
    if (!ended && !this.#closed) this.#timer = setTimeout(() => this.load(), AGAIN_MS);
  }

  #show({ text, silentMs }) {
    if (text === undefined) return this.#say("Output unavailable. Redis keeps it for 7 days for failed runs; otherwise it is kept until the node restarts.");
    if (!this.text) this.box.replaceChildren(this.silence = el("p", { class: "muted" }), this.text = el("pre", { class: "output mono", tabindex: 0, role: "region", "aria-label": "Output" }));
    this.silence.hidden = Boolean(this.run.outcome) || !(silentMs >= 60000);
    say(this.silence, `No output for ${whole(silentMs)}.`);
    const atEnd = this.text.scrollTop + this.text.clientHeight >= this.text.scrollHeight - 4;
    say(this.text, text || "No output.");
    if (atEnd) this.text.scrollTop = this.text.scrollHeight;
  }

  #locked() {
    this.box.replaceChildren(el("button", { type: "button", class: "quiet output-locked", onclick: () => this.askToken(() => this.load()), text: "Show output (requires the token)" }));
  }

  #say(text) {
    this.box.replaceChildren(el("p", { class: "muted", text }));
  }

  close() {
    this.#closed = true;
    clearTimeout(this.#timer);
  }
}
