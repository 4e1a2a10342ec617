/* The list of indexers, what goes on first and the rest folded; redraws rows that changed, and ticks those that can be seen. */
import { byId, say } from "./dom.js";
import { Row } from "./row.js";
import { has, isDisabled, rank, state } from "./state.js";

const AT_LEAST = 40;
const FILTER_ABOVE = 12;
const names = new Intl.Collator();

export class Indexers {
  #rows = new Map();
  #order = "";
  #whole = false; // somebody wants to see them all

  constructor(model, act) {
    this.model = model;
    this.act = act;
    this.group = byId("row-group");
    this.seen = new IntersectionObserver((entries) => entries.forEach((entry) => { entry.target.row.visible = entry.isIntersecting; }), { rootMargin: "200px" });
    byId("filter").addEventListener("input", () => this.arrange());
    byId("more").addEventListener("click", () => { this.#whole = true; this.arrange(); });
  }

  /** Redraws these rows; all of them when none are named. */
  draw(ids = this.model.indexers.keys()) {
    for (const id of ids) {
      const indexer = this.model.indexers.get(id);
      if (indexer) this.#row(indexer).draw(indexer, this.model);
    }
  }

  tick() {
    for (const row of this.#rows.values()) if (row.visible && this.model.indexers.has(row.id)) row.tick(this.model.indexers.get(row.id), this.model);
  }

  /** Puts the rows in order, and leaves out what does not fit, or does nothing. */
  arrange() {
    this.#count();
    const words = byId("filter").value.trim().toLowerCase();
    const ranks = new Map([...this.model.indexers.values()].map((indexer) => [indexer, rank(indexer)]));
    const fitting = [...ranks.keys()].filter((indexer) => text(indexer).includes(words)).sort((a, b) => ranks.get(a) - ranks.get(b) || names.compare(a.id, b.id));
    const busy = fitting.filter((indexer) => indexer.problems.length || !["ok", "idle", "disabled"].includes(state(indexer))).length;
    const chosen = this.#whole || words ? fitting : fitting.slice(0, Math.max(AT_LEAST, busy));
    byId("filter").hidden = this.model.indexers.size <= FILTER_ABOVE;
    byId("more").hidden = chosen.length === fitting.length;
    say(byId("more"), `Show all ${fitting.length} jobs`);
    byId("no-rows").hidden = fitting.length > 0 || this.model.indexers.size === 0;
    const order = chosen.map((indexer) => indexer.id).join("\n");
    if (order === this.#order) return;
    this.#order = order;
    const focused = document.activeElement;
    this.group.replaceChildren(...chosen.map((indexer) => this.#row(indexer).node));
    if (this.group.contains(focused)) focused.focus({ preventScroll: true });
  }

  #count() {
    const all = [...this.model.indexers.values()];
    const count = (what, fits) => [all.filter(fits).length, what];
    const is = (...states) => (indexer) => states.includes(state(indexer));
    const counts = [...["failing", "hung", "overdue"].map((kind) => count(kind, (indexer) => has(indexer, kind))),
      count("running", is("running", "foreign", "silent")), count("locked", is("locked")), count("waiting", is("waiting")), count("paused", is("paused")),
      count("disabled", isDisabled)];
    say(byId("counts"), `${all.length} total${counts.filter(([number]) => number).map(([number, what]) => ` · ${number} ${what}`).join("")}`);
  }

  #row(indexer) {
    const known = this.#rows.get(indexer.id);
    if (known) return known;
    const row = new Row(indexer, this.act);
    row.node.row = row;
    this.#rows.set(indexer.id, row);
    this.seen.observe(row.node);
    row.draw(indexer, this.model);
    return row;
  }
}

const text = (indexer) => [indexer.id, indexer.description ?? "", ...indexer.groups, indexer.lock?.holder ?? ""].join(" ").toLowerCase();
