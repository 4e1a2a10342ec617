/* Repeats a load whose result may be caused by an outage. The delay grows, because the result may also be final. */

const FIRST_DELAY_MS = 2000;
const MAX_DELAY_MS = 15000;

export class Retry {
  #timer = 0;
  #delayMs = FIRST_DELAY_MS;
  #closed = false;

  /**
   * Replaces any planned attempt.
   * @param {() => unknown} load
   */
  later(load) {
    clearTimeout(this.#timer);
    if (this.#closed) return;
    this.#timer = setTimeout(() => (document.hidden ? this.later(load) : load()), this.#delayMs);
    this.#delayMs = Math.min(MAX_DELAY_MS, this.#delayMs * 1.5);
  }

  /** Cancels any planned attempt, and returns to the shortest delay. */
  reset() {
    clearTimeout(this.#timer);
    this.#delayMs = FIRST_DELAY_MS;
  }

  close() {
    this.reset();
    this.#closed = true;
  }
}
