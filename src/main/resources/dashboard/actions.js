/* Trigger, pause, resume, cancel, release, silence: asks first where it matters, and for the token where the node wants it. */
import { byId, el } from "./dom.js";
import * as ask from "./api.js";
import { cancelSummary, cancelWarning } from "./cancel.js";
import { revoked } from "./words.js";
import { toast } from "./say.js";
import { at, dateAndTime, left } from "./times.js";
import { leaseLeft } from "./state.js";
import { token } from "./token.js";

const PAUSES = [["15 minutes", 15], ["1 hour", 60], ["4 hours", 240], ["1 day", 1440], ["7 days", 10080]];
const SILENCES = [["1 hour", "1h"], ["4 hours", "4h"], ["1 day", "1d"], ["7 days", "7d"], ["30 days", "30d"]];

export class Actions {
  /** `changed()`: the locks should be looked at again. */
  constructor(model, changed) {
    this.model = model;
    this.changed = changed;
    byId("token-button").addEventListener("click", () => this.askToken());
  }

  act(name, id) {
    if (name === "trigger") return this.#trigger(id);
    if (name === "cancel") return this.#cancel(id);
    if (name === "silence") return this.#silence(id);
    if (name === "end-silence") return this.#do(() => ask.endSilence(id), id, `${id} is no longer silenced.`);
    if (name === "release") return this.#release(id);
    return this.model.indexers.get(id)?.lock?.paused ? this.#do(() => ask.resume(id), id, resumed) : this.#pause(id);
  }

  #trigger(id) {
    const { lock, whenBusy } = this.model.indexers.get(id);
    let effect = "Its command runs once, on one node.";
    if (lock?.paused) effect = "The job is paused, so the trigger will be skipped.";
    else if (lock?.holder && lock.blockedBy) effect = `The job is locked by ${lock.blockedBy}, so it runs afterwards.`;
    else if (lock?.held) effect = `The job is locked, so the trigger may be ${whenBusy === "queue" ? "queued" : "skipped"}.`;
    form(`Run ${id} now?`, effect, [], "Trigger", () => this.#do(() => ask.trigger(id), id, `Sent a trigger for ${id}.`));
  }

  #pause(id) {
    const length = el("select", {}, ...PAUSES.map(([text, minutes]) => el("option", { value: minutes, selected: minutes === 60, text })));
    const reason = el("input", { maxlength: 200, placeholder: "for example: maintenance", autocomplete: "off" });
    form(`Pause ${id}`, "No new run starts during the pause, and triggers are dropped. A run in progress continues.",
      [field("For", length), field("Reason", reason)], "Pause",
      () => this.#do(() => ask.pause(id, Number(length.value) * 60000, reason.value), id, `${id} is paused.`));
  }

  /** @param {string} subject */
  #silence(subject) {
    const length = el("select", {}, ...SILENCES.map(([text, value]) => el("option", { value, text })));
    const reason = el("input", { maxlength: 200, placeholder: "for example: supplier is down", autocomplete: "off" });
    form(`Silence ${subject}`, `All problems of ${subject} stay listed, but are not notified during this time. Jobs keep running.`,
      [field("For", length), field("Reason", reason)], "Silence",
      () => this.#do(() => ask.silence(subject, length.value, reason.value), subject, `${subject} is silenced.`));
  }

  /** @param {string} id */
  #cancel(id) {
    form(`Cancel ${id}?`, cancelWarning(this.model.indexers.get(id)), [], "Yes, cancel",
      () => this.#do(() => ask.cancel(id), id, cancelSummary), { style: "danger", dismiss: "Go back" });
  }

  #release(id) {
    const now = el("input", { type: "checkbox" });
    form(`Release the lock of ${id}?`,
      whatBecomes(this.model.indexers.get(id)),
      [el("label", { class: "check" }, now, " Free the lock immediately. If the holder is still running, two runs may overlap.")], "Release",
      () => this.#do(() => ask.release(id, now.checked), id, (answer) => released(id, answer)), { style: "danger" });
  }

  /**
   * Asks for the token, until it is the right one; then does what was refused without it.
   * @param {(() => unknown) | null} [then]
   */
  askToken(then = null, wrong = false, remembered = token.isRemembered()) {
    const input = el("input", { type: "password", autocomplete: "off", spellcheck: "false", "aria-invalid": wrong });
    input.value = token.get();
    const remember = el("input", { type: "checkbox", checked: remembered });
    form("Enter the node's token", "Pausing, cancelling, silencing, releasing and viewing output require the token. It is http.token in the configuration or, by default, the contents of /var/lib/indexer-coordinator/http-token (~/.local/state/indexer-coordinator/http-token for a node started by hand).",
      [wrong ? el("p", { class: "error", role: "alert", text: `This is not the token of ${this.model.node || "this node"}.` }) : null, field("Token", input),
        el("label", { class: "check" }, remember, "Remember the token in this browser")], "Continue", async () => {
        token.set(input.value.trim());
        token.remember(false);
        if (!token.get()) return;
        if (!(await ask.trusted().catch(() => true))) return this.askToken(then, true, remember.checked);
        token.remember(remember.checked);
        await then?.();
      });
  }

  /** Call when the token that the page already has is accepted after all. */
  dismissTokenForm() {
    if (byId("ask").querySelector("input[type=password]")) byId("ask").close();
  }

  async #do(what, id, done) {
    try {
      const answer = await what();
      toast(typeof done === "function" ? done(answer) : done);
      this.changed(id);
    } catch (failure) {
      if (failure.status === 401) this.askToken(() => this.#do(what, id, done));
      else toast(failure.message);
    }
  }
}

function whatBecomes(indexer) {
  const lock = indexer?.lock;
  const rest = indexer ? leaseLeft(indexer) : null;
  const free = `The lock is free when its holder has stopped${rest === null ? "" : `, in at most ${left(rest)}`}.`;
  if (revoked(lock?.holderOwner)) return `The lock has already been revoked. ${free}`;
  if (lock?.holder && lock.blockedBy) return `This revokes every lock of ${lock.blockedBy}. An exec stops its command; a socket client is not stopped. ${free}`;
  if (lock?.holder) return `${lock.holder} stops the run, without a retry. ${free}`;
  return "The lock is deleted without notifying its holder. Make sure that the program has exited.";
}

/** @param {{indexer: string, missedAt: string | null}} answer */
function resumed({ indexer, missedAt }) {
  return `${indexer} is no longer paused.${missedAt ? ` It missed a trigger at ${dateAndTime(at(missedAt))}.` : ""}`;
}

function released(id, answer) {
  if (answer?.free) return `The lock of ${id} is free.`;
  const rest = Number.isFinite(answer?.remainingMs) ? `, in at most ${left(answer.remainingMs)}` : "";
  return `The lock of ${id} was revoked${answer?.by ? ` by ${answer.by}` : ""}; it is free when its holder has stopped${rest}.`;
}

const field = (name, input) => el("label", { class: "field stacked" }, el("span", { text: name }), input);

function form(title, text, fields, verb, go, { style = "", dismiss = "Cancel" } = {}) {
  const dialog = byId("ask");
  const submit = async (event) => {
    event.preventDefault();
    dialog.close();
    await go();
  };
  dialog.replaceChildren(
    el("div", { class: "dialog-head" }, el("h2", { id: "ask-title", text: title })),
    el("div", { class: "dialog-body" }, el("form", { onsubmit: submit }, el("p", { class: "muted", text }), ...fields.filter(Boolean),
      el("div", { class: "dialog-actions" }, el("button", { class: style, text: verb }), el("button", { type: "button", class: "quiet", onclick: () => dialog.close(), text: dismiss })))));
  dialog.showModal();
}
