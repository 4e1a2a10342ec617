/* Trigger, pause, resume, cancel, release, silence: asks first where it matters, and for the token where the node wants it. */
import { byId, el } from "./dom.js";
import * as ask from "./api.js";
import { cancelSummary, cancelWarning } from "./cancel.js";
import { field, Form } from "./form.js";
import { revoked, whyQueued, whySkipped } from "./words.js";
import { errorToast, toast } from "./say.js";
import { at, dateAndTime, left } from "./times.js";
import { leaseLeft } from "./state.js";
import { token } from "./token.js";

/**
 * @typedef {object} Action
 * @property {string} name completes "Could not …"
 * @property {() => Promise<string>} send returns the message for a success
 * @property {string} [unconfirmed] replaces the error if the action may have taken effect
 */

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
    if (name === "end-silence") return this.#endSilence(id);
    if (name === "release") return this.#release(id);
    return name === "resume" ? this.#resume(id) : this.#pause(id);
  }

  #trigger(id) {
    const { lock, whenBusy } = this.model.indexers.get(id);
    let text = "Its command runs once, on one node.";
    if (lock?.paused) text = "The job is paused, so the trigger will be skipped.";
    else if (lock?.holder && lock.blockedBy) text = `The job is locked by ${lock.blockedBy}, so it runs afterwards.`;
    else if (lock?.held) text = `The job is locked, so the trigger may be ${whenBusy === "queue" ? "queued" : "skipped"}.`;
    // Every attempt from this form has the same id, so that all of them cause at most one run.
    const triggerId = `dashboard-${crypto.getRandomValues(new BigUint64Array(1))[0].toString(36)}`;
    let attempts = 0;
    this.#confirm({ title: `Run ${id} now?`, text, verb: "Trigger" }, {
      name: `trigger ${id}`,
      send: async () => {
        attempts++;
        return triggered(id, (await ask.trigger(id, triggerId)).decision, attempts);
      },
      unconfirmed: `The trigger of ${id} is not confirmed, and the job may still run.`,
    });
  }

  #pause(id) {
    const length = el("select", {}, ...PAUSES.map(([text, minutes]) => el("option", { value: minutes, selected: minutes === 60, text })));
    const reason = el("input", { maxlength: 200, placeholder: "for example: maintenance", autocomplete: "off" });
    const text = "No new run starts during the pause, and triggers are dropped. A run in progress continues.";
    this.#confirm({ title: `Pause ${id}`, text, fields: [field("For", length), field("Reason", reason)], verb: "Pause" }, {
      name: `pause ${id}`,
      send: () => ask.pause(id, Number(length.value) * 60000, reason.value).then(() => `${id} is paused.`),
    });
  }

  #resume(id) {
    const since = this.model.indexers.get(id).lock?.paused?.since;
    this.#send({ name: `resume ${id}`, send: () => ask.resume(id, since).then(resumed) });
  }

  /** @param {string} subject */
  #silence(subject) {
    const length = el("select", {}, ...SILENCES.map(([text, value]) => el("option", { value, text })));
    const reason = el("input", { maxlength: 200, placeholder: "for example: supplier is down", autocomplete: "off" });
    const text = `All problems of ${subject} stay listed, but are not notified during this time. Jobs keep running.`;
    this.#confirm({ title: `Silence ${subject}`, text, fields: [field("For", length), field("Reason", reason)], verb: "Silence" }, {
      name: `silence ${subject}`,
      send: () => ask.silence(subject, length.value, reason.value).then(() => `${subject} is silenced.`),
    });
  }

  /** @param {string} subject */
  #endSilence(subject) {
    this.#send({ name: `end the silence of ${subject}`, send: () => ask.endSilence(subject).then(() => `${subject} is no longer silenced.`) });
  }

  /** @param {string} id */
  #cancel(id) {
    const job = this.model.indexers.get(id);
    const seen = job.lock?.holderOwner;
    this.#confirm({ title: `Cancel ${id}?`, text: cancelWarning(job), verb: "Yes, cancel", style: "danger", dismiss: "Go back" }, {
      name: `cancel ${id}`,
      send: () => ask.cancel(id, seen).then(cancelSummary),
    });
  }

  #release(id) {
    const job = this.model.indexers.get(id);
    const seen = job.lock?.holderOwner;
    const now = el("input", { type: "checkbox" });
    const fields = [el("label", { class: "check" }, now, " Free the lock immediately. If the holder is still running, two runs may overlap.")];
    this.#confirm({ title: `Release the lock of ${id}?`, text: whatBecomes(job), fields, verb: "Release", style: "danger" }, {
      name: `release the lock of ${id}`,
      send: async () => released(id, await ask.release(id, now.checked, seen)),
    });
  }

  /**
   * Asks for the token, until it is the right one; then does what was refused without it.
   * @param {(() => unknown) | null} [then]
   */
  askToken(then = null) {
    const input = el("input", { type: "password", autocomplete: "off", spellcheck: "false" });
    input.value = token.get();
    const remember = el("input", { type: "checkbox", checked: token.isRemembered() });
    const text = "Pausing, cancelling, silencing, releasing and viewing output require the token. It is http.token in the configuration or, by default, the contents of /var/lib/indexer-coordinator/http-token (~/.local/state/indexer-coordinator/http-token for a node started by hand).";
    const fields = [field("Token", input), el("label", { class: "check" }, remember, "Remember the token in this browser")];
    new Form({ title: "Enter the node's token", text, fields, verb: "Continue" }, async (form) => {
      form.close();
      if (!remember.checked || input.value.trim() !== token.get()) token.remember(false);
      token.set(input.value.trim());
      if (!token.get()) return;
      const error = await this.#tokenError();
      if (error) {
        input.setAttribute("aria-invalid", String(!token.isUsable()));
        form.show();
        form.showError(error);
      } else {
        token.remember(remember.checked);
        await then?.();
      }
    }).show();
  }

  /** Empty if the node accepts the token. */
  async #tokenError() {
    try {
      return (await ask.trusted()) ? "" : `This is not the token of ${this.model.node || "this node"}.`;
    } catch (failure) {
      return `The token could not be checked: ${sentence(failure.message)}`;
    }
  }

  /** Call when the token that the page already has is accepted after all. */
  dismissTokenForm() {
    if (byId("ask").querySelector("input[type=password]")) byId("ask").close();
  }

  #confirm(content, action) {
    new Form(content, (form) => this.#send(action, form)).show();
  }

  /**
   * @param {Action} action
   * @param {Form} [form] shows an error, unless the user has closed it
   */
  async #send(action, form) {
    try {
      const message = await action.send();
      form?.close();
      toast(message);
    } catch (failure) {
      if (failure.status === 401) return this.askToken(() => (form ? form.resubmit() : this.#send(action)));
      report(action, failure, form);
    }
    this.changed();
  }
}

const sentence = (text) => text.replace(/[.\s]*$/, ".");

/**
 * @param {Action} action
 * @param {ask.ApiError} failure
 * @param {Form} [form]
 */
function report(action, { status, reason, message }, form) {
  let text = `Could not ${action.name}: ${sentence(message)}`;
  if (status === 0) text = `The request to ${action.name} is not confirmed: ${sentence(message)}`;
  if (action.unconfirmed && (status === 0 || reason === "undecided" || reason === "unavailable")) {
    const cause = status === 0 ? "The node has not responded." : "Check the lock stores.";
    text = `${action.unconfirmed} ${cause}${form?.isShown() ? " Trying again in this form cannot start a second run." : ""}`;
  }
  if (!form?.isShown()) return errorToast(text);
  form.showError(text);
  if (status === 409) form.withdraw();
}

function triggered(id, decision, attempts) {
  if (attempts > 1 && decision?.event === "skipped" && ["held", "duplicate"].includes(decision.reason)) {
    return `No further run of ${id} was started. Your earlier attempt may have started one, so check the job's runs.`;
  }
  if (decision?.event === "lock-won") return `${id} has started on ${decision.node}.`;
  if (decision?.event === "queued") return `${id} is queued: ${whyQueued(decision)}.`;
  if (decision?.event === "skipped") return `${id} was not started: ${whySkipped(decision)}.`;
  throw new ask.ApiError(503, "the node has not decided yet", "undecided");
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
