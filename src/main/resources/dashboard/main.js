/* Joins the parts: loads what there is, follows the events, and draws what has changed a few times a second at most. */
import { byId, el, say } from "./dom.js";
import * as ask from "./api.js";
import { Actions } from "./actions.js";
import { drawAdvice, takeVerdicts } from "./advice.js";
import { Connection } from "./connection.js";
import { Details } from "./details.js";
import { Feed } from "./feed.js";
import { Indexers } from "./indexers.js";
import { addressed } from "./links.js";
import { Model } from "./model.js";
import { Output } from "./output.js";
import { Past } from "./past.js";
import { RunDetails } from "./rundetails.js";
import { drawProblems } from "./problems.js";
import { programs } from "./programs.js";
import { drawRunsTable } from "./runstable.js";
import { announce, toast } from "./say.js";
import { servers } from "./servers.js";
import { stores } from "./stores.js";
import { EventStream } from "./stream.js";
import { Timeline } from "./timeline.js";
import { forInput } from "./times.js";

const STATUS_EVERY_MS = 4000;
const LOCKS_EVERY_MS = 12000;
const RELOAD_EVERY_MS = 5 * 60000;
const DRAW_AFTER_MS = 250;
const PICTURES_EVERY_MS = 2000;

const model = new Model();
const connection = new Connection(model);
const actions = new Actions(model, () => look());
const act = (name, id) => actions.act(name, id);
const dialog = byId("details");
const indexers = new Indexers(model, act);
const feed = new Feed(model);
const timeline = new Timeline(model, loadRuns);
const past = new Past(model, timeline);

const changed = new Set();
let waiting = []; // events that came before what they change was loaded
let loaded = false;
let drawing = 0;
let refreshing = 0;
let picturesAt = 0;
let shown = null; // what the dialog shows: of an indexer, or of a run

/** Loads everything anew: at first, after each reconnect, and now and then. */
async function load() {
  waiting = [];
  loaded = false;
  try {
    const [overview, , recent] = await Promise.all([ask.overview(), loadRuns(...timeline.range()), ask.history({ limit: 60, skips: true })]);
    model.overview(overview);
    if (shown && !model.indexers.has(shown.indexer)) dialog.close();
    model.past(recent.events);
    model.events = recent.events;
    const [status, locks] = await Promise.all([ask.status(), ask.locks()]);
    model.status(status);
    model.locks(locks);
    loaded = true;
    const known = new Set(recent.events.map((event) => JSON.stringify(event)));
    for (const event of waiting) if (!known.has(JSON.stringify(event))) model.event(event);
    drawAll();
    if (!shown) open();
    loadVerdicts();
  } catch (failure) {
    if (failure.status !== 401) setTimeout(load, 3000);
  }
}

async function loadRuns(from, to) {
  const answer = await ask.history({ since: new Date(from).toISOString(), until: new Date(to + 60000).toISOString(), pages: 4 });
  model.past(answer.events);
  if (loaded) drawPictures();
}

async function loadVerdicts() {
  const answer = await ask.contention().catch(() => null);
  takeVerdicts(model, answer);
  drawAdvice(model);
}

async function look() {
  if (document.hidden || !loaded) return;
  const answer = await ask.status().catch(() => null);
  if (!answer) return;
  if (model.isOutdatedBy(answer)) return load();
  for (const id of model.status(answer)) changed.add(id);
  later();
}

async function loadLocks() {
  if (document.hidden || !loaded) return;
  const answer = await ask.locks().catch(() => null);
  if (answer) model.locks(answer);
  later();
}

function heard(event) {
  if (!loaded) {
    waiting.push(event);
    return;
  }
  model.event(event);
  feed.add(event);
  announce(event);
  const unsuccessful = event.event === "released" && event.outcome !== "succeeded";
  if (unsuccessful || event.scope || event.event.startsWith("store-")) refreshSoon();
  if (event.indexer) changed.add(event.indexer);
  later();
}

/** Fetches the status early, once for a burst of events. */
function refreshSoon() {
  refreshing ||= setTimeout(() => look().finally(() => (refreshing = 0)), DRAW_AFTER_MS);
}

/** Shows what the page's address names: an indexer, or a run. */
async function open() {
  const [id, runId] = addressed(location.hash);
  shut();
  if (!id) return dialog.close();
  if (!model.indexers.has(id)) return toast(`${id} is not configured on ${model.node}.`);
  if (runId && !model.runs.has(runId)) model.past((await ask.history({ indexer: id }).catch(() => ({ events: [] }))).events);
  const run = model.runs.get(runId);
  if (runId && !run) return toast(`Run ${runId} is not in this node's history.`);
  const output = new Output(run ?? model.indexers.get(id).runs[0], model, (then) => actions.askToken(then));
  shown = { indexer: id, output, view: run ? new RunDetails(model, run, output) : new Details(model, id, output, act) };
  dialog.replaceChildren(
    el("div", { class: "dialog-head" }, el("h2", { id: "details-title", text: shown.view.title }), el("button", { type: "button", class: "quiet", onclick: () => dialog.close(), text: "Close" })),
    el("div", { class: "dialog-body" }, ...shown.view.parts));
  if (!dialog.open) dialog.showModal();
}

function shut() {
  shown?.output.close();
  shown?.view.close();
  shown = null;
}

/** Draws what has changed, soon: many events of one moment are drawn once. */
function later() {
  drawing ||= setTimeout(draw, DRAW_AFTER_MS);
}

function draw() {
  drawing = 0;
  indexers.draw(changed);
  if (shown && changed.has(shown.indexer)) shown.view.draw();
  changed.clear();
  indexers.arrange();
  feed.draw();
  servers(model);
  stores(model);
  programs(model);
  drawProblems(model, act);
  if (Date.now() - picturesAt > PICTURES_EVERY_MS) drawPictures();
}

function drawPictures() {
  picturesAt = Date.now();
  timeline.draw();
  drawRunsTable(timeline, model);
}

function drawAll() {
  past.offer();
  feed.all();
  indexers.draw();
  indexers.arrange();
  draw();
  drawPictures();
  say(byId("foot"), model.partial.length ? `The history is incomplete: ${model.partial.join("; ")}. ` : "");
  document.body.dataset.ready = "true";
}

function tick() {
  connection.tick();
  if (document.hidden || !loaded) return;
  indexers.tick();
  shown?.view.tick();
  if (Date.now() - picturesAt > 2 * PICTURES_EVERY_MS) {
    servers(model);
    drawPictures();
  }
}

const stream = new EventStream(heard, (state, detail) => {
  connection.set(state, detail);
  if (state === "live") load();
  if (state === "token") actions.askToken();
});

byId("past-when").value = forInput(Date.now() - 5 * 60000);
byId("runs-table-box").addEventListener("toggle", () => drawRunsTable(timeline, model));
addEventListener("hashchange", () => loaded && open());
dialog.addEventListener("close", () => {
  shut();
  if (addressed(location.hash)[0]) history.replaceState(null, "", location.pathname);
});
setInterval(tick, 1000);
setInterval(look, STATUS_EVERY_MS);
setInterval(loadLocks, LOCKS_EVERY_MS);
setInterval(() => !document.hidden && loaded && load(), RELOAD_EVERY_MS);
document.addEventListener("visibilitychange", look);
stream.run();
