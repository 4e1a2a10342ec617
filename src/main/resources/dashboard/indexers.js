/* The list of jobs. Redraws the rows that changed, and ticks those that are visible. */
import { byId, say } from "./dom.js";
import { Filters } from "./filters.js";
import { arrangeChildren, focusedElement } from "./focus.js";
import { rank, RANKS } from "./order.js";
import { Row } from "./row.js";

const AT_LEAST = 40;
const names = new Intl.Collator();

export class Indexers {
  #rows = new Map();
  #filters = new Filters(() => this.arrange());
  #order = "";
  #whole = false; // somebody wants to see them all

  constructor(model, act) {
    this.model = model;
    this.act = act;
    this.group = byId("row-group");
    this.seen = new IntersectionObserver((entries) => entries.forEach((entry) => { entry.target.row.visible = entry.isIntersecting; }), { rootMargin: "200px" });
    byId("more").addEventListener("click", () => this.#showAll());
  }

  #showAll() {
    const shown = this.group.children.length;
    this.#whole = true;
    this.arrange();
    this.group.children[shown]?.querySelector(".name").focus({ preventScroll: true });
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
    const now = this.model.now();
    const ranks = new Map(this.#filters.apply([...this.model.indexers.values()]).map((indexer) => [indexer, rank(indexer, now)]));
    const fitting = [...ranks.keys()].sort((a, b) => ranks.get(a) - ranks.get(b) || names.compare(a.id, b.id));
    const focused = focusedElement()?.closest(".row")?.dataset.indexer;
    const isUnfolded = (indexer, place) => place < AT_LEAST || ranks.get(indexer) < RANKS.ordinary || indexer.id === focused;
    const chosen = this.#whole || this.#filters.isActive() ? fitting : fitting.filter(isUnfolded);
    byId("more").hidden = chosen.length === fitting.length;
    say(byId("more"), `Show all ${fitting.length} jobs`);
    byId("no-rows").hidden = fitting.length > 0 || this.model.indexers.size === 0;
    const order = chosen.map((indexer) => indexer.id).join("\n");
    if (order === this.#order) return;
    this.#order = order;
    arrangeChildren(this.group, chosen.map((indexer) => this.#row(indexer).node));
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
