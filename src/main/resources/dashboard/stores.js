/* The lock stores, as this node sees them and as others say they do. */
import { byId, el } from "./dom.js";
import { at, moment } from "./times.js";

let drawn = "";

export function stores(model) {
  const all = [...model.stores.values()].map((store) => ({ store, blind: blind(model, store.store) }));
  const key = JSON.stringify(all);
  if (key === drawn) return;
  drawn = key;
  byId("legend-mysql").hidden = !model.stores.has("mysql");
  byId("stores").replaceChildren(...all.map(({ store, blind }) => el("li", { class: "store", "data-store": store.store, "data-state": store.answers ? (blind.length ? "mixed" : "up") : "down" },
    el("b", { text: `${store.store}: ${store.answers ? "up" : "down"}` }),
    el("span", { class: "sub", text: seen(model, store) }),
    blind.length ? el("div", { class: "sub", text: `Unreachable from ${blind.join(", ")}.` }) : null)));
}

/** Other nodes whose last word was that it does not respond. */
function blind(model, store) {
  return [...(model.sights.get(store) ?? new Map()).entries()]
    .filter(([node, event]) => node !== model.node && event.event === "store-down").map(([node]) => node);
}

function seen(model, store) {
  const since = store.since ? ` since ${moment(at(store.since))}` : "";
  const required = store.required ? " Required: no job starts without it." : "";
  return store.answers ? `Reachable from ${model.node}${since}.${required}` : `${store.error ?? "Connecting"}${since}.${required}`;
}
