/*
 * A run's output. While the job runs, it follows the last lines. Afterwards it shows the stored output one part at a
 * time, so that the size of the output does not affect the page.
 */
import * as ask from "./api.js";
import { el, say } from "./dom.js";
import { downloadOutput } from "./download.js";
import { overwritten } from "./printable.js";
import { Retry } from "./retry.js";
import { whole } from "./times.js";
import { token } from "./token.js";

/** @typedef {(then: () => void) => void} AskToken asks the user for the token, and continues if it is right */

/**
 * @typedef {object} Chunk the response of GET /api/runs/{runId}/full-output
 * @property {string} text
 * @property {number} [next] the offset of the next chunk
 * @property {string} [partial] why this is not the whole output
 */

const SILENCE_SHOWN_MS = 60000;
const LOADING = "Loading…";

export class Output {
  #retry = new Retry();
  /** @type {string | null} the token that was missing or refused */
  #refusedToken = null;
  /** The offsets of the parts up to the visible one. */
  #offsets = [0];
  /** @type {number | undefined} */
  #nextOffset;
  #turning = false;

  #unlock = button("Show output (requires the token)", () => this.askToken(() => this.tick()), "output-locked");
  #download = button("Download full output", () => this.#save(), "output-download");
  #previous = button("Previous part", () => this.#turnTo(this.#offsets.slice(0, -1)), "output-previous");
  #next = button("Next part", () => this.#turnTo([...this.#offsets, this.#nextOffset ?? 0]), "output-next");
  #position = el("span", { class: "muted output-position" });
  #progress = el("span", { class: "muted output-progress", role: "status" });
  #note = el("p", { class: "output-note", role: "status" });
  #part = textBox("Output", "output-part");
  #tailTitle = el("h4", { text: "Last lines", hidden: true });
  #tail = textBox("Last lines of output", "output-tail");

  /**
   * @param {import("./runpage.js").Run} run
   * @param {() => boolean} isRunning
   * @param {AskToken} askToken
   */
  constructor(run, isRunning, askToken) {
    this.run = run;
    this.isRunning = isRunning;
    this.askToken = askToken;
    const tools = el("div", { class: "tools" }, this.#unlock, this.#download, this.#previous, this.#next, this.#position, this.#progress);
    this.node = el("div", { class: "output-box", tabindex: -1 }, tools, this.#note, this.#part, this.#tailTitle, this.#tail);
    this.reload();
  }

  /** Loads the output once there is a new token, wherever the user has entered it. */
  tick() {
    if (this.#refusedToken !== null && this.#refusedToken !== token.get()) this.reload();
  }

  close() {
    this.#retry.close();
  }

  /** Call when the run has ended, or turns out to be still running. */
  async reload() {
    const tried = token.get();
    if (!tried && !token.fromProxy) return this.#lock(tried);
    this.#refusedToken = null;
    this.#unlock.hidden = true;
    const running = this.isRunning();
    if (this.#part.hidden && this.#tail.hidden && !this.#note.textContent) say(this.#note, LOADING);
    // Output may be missing or partial only for as long as a node or a store is down.
    let complete = false;
    try {
      if (running && (await this.#follow())) this.#retry.reset();
      else complete = await this.#showStored();
    } catch (failure) {
      if (this.#report(failure, tried)) return;
      complete = /** @type {ask.ApiError} */ (failure).permanent;
    }
    if (complete) this.#retry.reset();
    if (running || !complete) this.#retry.later(() => this.reload());
  }

  /** Shows the last lines of a running job, and returns whether they are available. */
  async #follow() {
    const { text, unfinished = "", silentMs } = await ask.output(this.run);
    if (text === undefined) return false;
    say(this.#note, silentMs >= SILENCE_SHOWN_MS ? `No output for ${whole(silentMs)}.` : "");
    for (const node of [this.#part, this.#previous, this.#next]) node.hidden = true;
    say(this.#position, "");
    this.#download.hidden = false;
    this.#showTail(text + unfinished || "No output yet.");
    return true;
  }

  /**
   * Returns whether the visible part is complete. The end usually explains a failure, so it is shown too unless the
   * first part contains it. Lines that cannot be loaded again stay visible.
   */
  async #showStored() {
    let isWhole = false;
    try {
      const { text, partial } = await this.#showPart(this.#offsets);
      isWhole = this.#offsets.length === 1 && this.#nextOffset === undefined && Boolean(text || !partial);
      return !partial;
    } finally {
      const { text } = isWhole ? { text: "" } : await ask.output(this.run).catch(() => ({}));
      if (text !== undefined) this.#showTail(text);
    }
  }

  /** @param {number[]} offsets */
  async #showPart(offsets) {
    /** @type {Chunk} */
    const chunk = await ask.fullOutput(this.run, offsets.at(-1));
    const isWhole = offsets.length === 1 && chunk.next === undefined;
    this.#offsets = offsets;
    this.#nextOffset = chunk.next;
    say(this.#note, chunk.partial ? `Partial output: ${chunk.partial}` : "");
    const before = this.#part.textContent;
    say(this.#part, overwritten(chunk.text) || (isWhole && !chunk.partial ? "The run printed nothing." : ""));
    say(this.#position, isWhole ? "" : `Part ${offsets.length}${chunk.next === undefined ? ` of ${offsets.length}` : ""}`);
    this.#part.hidden = !this.#part.textContent;
    this.#download.hidden = false;
    this.#previous.hidden = this.#next.hidden = isWhole;
    this.#previous.disabled = offsets.length === 1;
    this.#next.disabled = chunk.next === undefined;
    if (this.#part.textContent !== before) this.#part.scrollTop = isWhole ? this.#part.scrollHeight : 0;
    return chunk;
  }

  /** @param {number[]} offsets */
  async #turnTo(offsets) {
    if (this.#turning) return;
    this.#turning = true;
    const chunk = await this.#showPart(offsets).catch((failure) => void this.#report(failure, token.get()));
    if (!chunk || chunk.partial) this.#retry.later(() => this.reload());
    this.#turning = false;
  }

  /** @param {string} text */
  #showTail(text) {
    const box = this.#tail;
    const atEnd = box.scrollTop + box.clientHeight >= box.scrollHeight - 4;
    box.hidden = this.#tailTitle.hidden = !text;
    say(box, overwritten(text));
    if (atEnd) box.scrollTop = box.scrollHeight;
  }

  async #save() {
    this.#download.disabled = true;
    await downloadOutput(this.run, (text) => say(this.#progress, text));
    this.#download.disabled = false;
  }

  /**
   * Shows why a request failed, and returns whether the token was the reason.
   * @param {unknown} failure
   * @param {string} tried the token of the request
   */
  #report(failure, tried) {
    const { status, message } = /** @type {ask.ApiError} */ (failure);
    if (status === 401) this.#lock(tried);
    else say(this.#note, status === 404 ? message : `The output could not be loaded: ${message}`);
    return status === 401;
  }

  /** @param {string} refusedToken */
  #lock(refusedToken) {
    this.#refusedToken = refusedToken;
    this.#unlock.hidden = false;
    if (this.#note.textContent === LOADING) say(this.#note, "");
  }
}

/**
 * @param {string} text
 * @param {() => void} onclick
 * @param {string} name
 */
function button(text, onclick, name) {
  return el("button", { "type": "button", "class": `quiet ${name}`, "data-focus": name, "hidden": true, onclick, text });
}

/**
 * @param {string} label
 * @param {string} name
 */
function textBox(label, name) {
  return el("pre", { "class": `output mono ${name}`, "data-focus": "output", "hidden": true, "tabindex": 0, "role": "region", "aria-label": label });
}
