/* Says whether what is shown is live, and from when it is if not. */
import { byId, mark, say } from "./dom.js";
import { left, moment } from "./times.js";

const LABELS = { live: "live", connecting: "connecting…", loading: "loading…", failed: "load failed", lost: "not connected", token: "token required" };

export class Connection {
  #state = "connecting";
  #detail = {};
  #lostAt = 0;
  #hasData = false;
  /** @type {Map<string, string>} the error of each load whose last attempt has failed */
  #failures = new Map();

  constructor(model) {
    this.model = model;
  }

  set(state, detail = {}) {
    if (state === "lost" && this.#state === "live") this.#lostAt = Date.now();
    if (state === "live") {
      this.#lostAt = 0;
      // A new connection loads everything again.
      this.#hasData = false;
      this.#failures.clear();
    }
    // While it tries again it is as lost as before.
    if (!(state === "connecting" && ["lost", "token"].includes(this.#state))) this.#state = state;
    if (state !== "connecting") this.#detail = detail;
    this.tick();
  }

  /**
   * Runs a load, and returns whether it has succeeded. Its error is shown until the same load succeeds.
   * @param {string} subject what is loaded
   * @param {() => Promise<void>} load
   */
  async attempt(subject, load) {
    try {
      await load();
      this.#failures.delete(subject);
      this.#hasData = true;
      return true;
    } catch (failure) {
      this.#failures.set(subject, `The ${subject} could not be loaded: ${failure.message.replace(/[.\s]*$/, ".")}`);
      return false;
    } finally {
      this.tick();
    }
  }

  /** An open event stream alone does not make the page live. */
  #shownState() {
    if (this.#state !== "live") return this.#state;
    if (this.#failures.size > 0) return "failed";
    return this.#hasData ? "live" : "loading";
  }

  tick() {
    const state = this.#shownState();
    const lost = ["lost", "token", "failed"].includes(state);
    mark(byId("connection"), "data-state", lost ? "lost" : state);
    say(byId("connection"), LABELS[state]);
    say(byId("seen-from"), this.model.node ? `on ${this.model.node}` : "");
    document.body.classList.toggle("is-stale", lost);
    byId("stale").hidden = !lost;
    say(byId("stale-why"), lost ? this.#words() : "");
    say(byId("stale-next"), this.#detail.retryAt ? ` Retrying in ${left(this.#detail.retryAt - Date.now())}.` : "");
  }

  #words() {
    if (this.#state === "token") return "This node requires its token. Click “Token…” to enter it.";
    if (this.#shownState() === "failed") return `${[...this.#failures.values()].join(" ")} Retrying…`;
    const since = this.#lostAt ? `Last updated at ${moment(this.#lostAt)}. ` : "";
    return `${since}No connection to the node: ${this.#detail.why ?? "trying again"}.`;
  }
}
