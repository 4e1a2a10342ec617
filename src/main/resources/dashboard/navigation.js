/* Shows what the address names: the overview, a job's dialog above it, or a run's page in its place. */
import { Details } from "./details.js";
import { el, required, say } from "./dom.js";
import { addressed, LAST_NIGHT } from "./links.js";
import { RunPage } from "./runpage.js";
import { toast } from "./say.js";

const TITLE = document.title;

export class Navigation {
  /** @type {Details | RunPage | null} */
  #view = null;
  #started = false;
  /** Where the overview was left for a run's page. */
  #overviewScrollY = 0;
  #overview = required("overview");
  #runPage = required("run");
  #skipLink = required("skip-link");
  #dialog = /** @type {HTMLDialogElement} */ (required("details"));

  /**
   * @param {import("./model.js").Model} model
   * @param {import("./timeline.js").Timeline} timeline
   * @param {import("./actions.js").Actions} actions
   */
  constructor(model, timeline, actions) {
    this.model = model;
    this.timeline = timeline;
    this.actions = actions;
    // The browser would restore a position before the page that it belongs to is visible.
    history.scrollRestoration = "manual";
    addEventListener("hashchange", () => this.#started && this.#open());
    this.#dialog.addEventListener("close", () => this.#dialogClosed());
    this.#skipLink.addEventListener("click", (click) => this.#skipToContent(click));
    required("last-night").addEventListener("click", () => location.hash === LAST_NIGHT && this.#showLastNight());
  }

  /** Call after each load of the model. */
  loaded() {
    if (!this.#started) {
      this.#started = true;
      this.#open();
    } else if (this.#view instanceof Details && !this.model.indexers.has(this.#view.id)) {
      this.#dialog.close();
    }
  }

  /** Call when a store has returned. */
  recovered() {
    if (this.#view instanceof RunPage) this.#view.recovered();
  }

  /**
   * Following the link would change the address, and thus the view.
   * @param {Event} click
   */
  #skipToContent(click) {
    click.preventDefault();
    const content = this.#view instanceof RunPage ? this.#view.heading : required("indexers");
    content.focus();
  }

  /** @param {Set<string>} changed the names of jobs */
  draw(changed) {
    if (this.#view && changed.has(this.#view.id) && this.#isCurrent()) this.#view.draw();
  }

  tick() {
    if (this.#isCurrent()) this.#view?.tick();
  }

  /** A job can leave the model a moment before its dialog closes. */
  #isCurrent() {
    return !(this.#view instanceof Details) || this.model.indexers.has(this.#view.id);
  }

  #open() {
    const { job, runId } = addressed(location.hash);
    const fromOverview = !this.#view;
    this.#view?.close();
    this.#view = null;
    if (job && runId) return this.#showRun(job, runId);
    this.#showOverview();
    if (job && this.model.indexers.has(job)) return this.#showJob(job);
    this.#dialog.close();
    if (job) toast(`${job} is not configured on ${this.model.node}.`);
    if (location.hash === LAST_NIGHT && (fromOverview || !this.timeline.showsNight())) this.#showLastNight();
    if (location.hash !== LAST_NIGHT && this.timeline.showsNight()) this.timeline.showRecent();
  }

  /**
   * @param {string} job
   * @param {string} runId
   */
  #showRun(job, runId) {
    this.#dialog.close();
    if (!this.#overview.hidden) this.#overviewScrollY = scrollY;
    const page = new RunPage(this.model, job, runId, (then) => this.actions.askToken(then));
    this.#view = page;
    this.#runPage.replaceChildren(...page.parts);
    this.#overview.hidden = true;
    this.#runPage.hidden = false;
    say(this.#skipLink, "Skip to the run");
    document.title = `${job}, run ${runId} · ${TITLE}`;
    scrollTo(0, 0);
    page.heading.focus({ preventScroll: true });
  }

  #showOverview() {
    if (!this.#overview.hidden) return;
    this.#runPage.hidden = true;
    this.#runPage.replaceChildren();
    this.#overview.hidden = false;
    say(this.#skipLink, "Skip to the jobs");
    document.title = TITLE;
    this.timeline.draw();
    scrollTo(0, this.#overviewScrollY);
  }

  /** @param {string} job */
  #showJob(job) {
    const details = new Details(this.model, job, this.actions);
    this.#view = details;
    const close = el("button", { type: "button", class: "quiet", text: "Close", onclick: () => this.#dialog.close() });
    this.#dialog.replaceChildren(
      el("div", { class: "dialog-head" }, el("h2", { id: "details-title", text: job }), close),
      el("div", { class: "dialog-body" }, ...details.parts),
    );
    if (!this.#dialog.open) this.#dialog.showModal();
  }

  /** The event arrives late, also after a navigation that has closed the dialog itself. */
  #dialogClosed() {
    if (this.#dialog.open || !(this.#view instanceof Details)) return;
    const { job, runId } = addressed(location.hash);
    if (job === this.#view.id && !runId) history.replaceState(null, "", location.pathname);
    this.#view.close();
    this.#view = null;
  }

  #showLastNight() {
    this.timeline.showNight();
    required("runs").scrollIntoView();
    required("runs").focus({ preventScroll: true });
  }
}
