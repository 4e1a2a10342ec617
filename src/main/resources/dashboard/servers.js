/* Which servers there are: first those that are gone. */
import { byId, el } from "./dom.js";
import { at, whole } from "./times.js";

let drawn = "";

export function servers(model) {
  const gone = model.servers.filter((server) => server.goneSince).map((server) => [`${server.node} gone for ${minutes(model.now() - at(server.goneSince))}`, "gone"]);
  const here = model.servers.filter((server) => !server.goneSince).map((server) => [`${server.node} ${server.version}`, "here"]);
  const all = [...gone, ...(here.length ? here : [[`${model.node} (other nodes unknown)`, "here"]])];
  const key = JSON.stringify(all);
  if (key === drawn) return;
  drawn = key;
  byId("servers").replaceChildren(...all.map(([text, state]) => el("li", { "data-state": state, text })));
}

const minutes = (ms) => (ms < 60000 ? whole(ms) : whole(Math.floor(ms / 60000) * 60000));
