/* The modal form that confirms an action. It stays open until the action has succeeded, and shows its error. */
import { el, mark, required, say } from "./dom.js";

const dialog = () => /** @type {HTMLDialogElement} */ (required("ask"));

/**
 * @param {string} name
 * @param {HTMLElement} input
 */
export const field = (name, input) => el("label", { class: "field stacked" }, el("span", { text: name }), input);

export class Form {
  #error = el("p", { class: "error", role: "alert", hidden: true });
  #busy = false;
  #button;
  #verb;
  #parts;

  /**
   * @param {{title: string, text: string, verb: string, fields?: HTMLElement[], style?: string, dismiss?: string}} content
   * @param {(form: Form) => Promise<void>} submit
   */
  constructor({ title, text, verb, fields = [], style = "", dismiss = "Cancel" }, submit) {
    this.#verb = verb;
    this.#button = el("button", { class: style, text: verb });
    const back = el("button", { type: "button", class: "quiet", onclick: () => this.close(), text: dismiss });
    const onsubmit = async (/** @type {Event} */ event) => {
      event.preventDefault();
      if (this.#busy) return;
      this.#error.hidden = true;
      this.#setBusy(true);
      await submit(this).finally(() => this.#setBusy(false));
    };
    const buttons = el("div", { class: "dialog-actions" }, this.#button, back);
    this.#parts = [
      el("div", { class: "dialog-head" }, el("h2", { id: "ask-title", text: title })),
      el("div", { class: "dialog-body" }, el("form", { onsubmit }, el("p", { class: "muted", text }), ...fields, this.#error, buttons)),
    ];
  }

  /** Opens the form, in place of any other. */
  show() {
    dialog().close();
    dialog().replaceChildren(...this.#parts);
    dialog().showModal();
  }

  /** Opens the form again, and submits it with the same input. */
  resubmit() {
    this.show();
    this.#button.click();
  }

  isShown() {
    return dialog().open && dialog().contains(this.#button);
  }

  close() {
    if (this.isShown()) dialog().close();
  }

  /** @param {string} text */
  showError(text) {
    say(this.#error, text);
    this.#error.hidden = false;
  }

  /** Call when submitting again cannot succeed. */
  withdraw() {
    this.#button.hidden = true;
  }

  /**
   * A disabled button would lose the focus.
   * @param {boolean} busy
   */
  #setBusy(busy) {
    this.#busy = busy;
    mark(this.#button, "aria-disabled", busy);
    say(this.#button, busy ? "Sending…" : this.#verb);
  }
}
