/* Joins the parts: loads what there is, follows the events, and draws what has changed a few times a second at most. */
import { byId, say } from "./dom.js";
import * as ask from "./api.js";
import { Actions } from "./actions.js";
import { takeVerdicts } from "./advice.js";
import { Connection } from "./connection.js";
import { keepFocus, noteFocus } from "./focus.js";
import { Indexers } from "./indexers.js";
import { judged } from "./judge.js";
import { Model } from "./model.js";
import { Navigation } from "./navigation.js";
import { drawProblems } from "./problems.js";
import { programs } from "./programs.js";
import { announce, keepToastsOnTop } from "./say.js";
import { servers } from "./servers.js";
import { deploymentText } from "./state.js";
import { stores } from "./stores.js";
import { EventStream } from "./stream.js";
import { Timeline } from "./timeline.js";
import { local } from "./times.js";
import { token } from "./token.js";

const STATUS_EVERY_MS = 4000;
const LOCKS_EVERY_MS = 12000;
const RELOAD_EVERY_MS = 5 * 60000;
const RETRY_AFTER_MS = 3000;
const DRAW_AFTER_MS = 250;
const PICTURES_EVERY_MS = 2000;

const model = new Model();
const connection = new Connection(model);
const actions = new Actions(model, () => look());
const act = (name, id) => actions.act(name, id);
const indexers = new Indexers(model, act);
const timeline = new Timeline(model);
const navigation = new Navigation(model, timeline, actions);

const changed = new Set();
let waiting = []; // events that came before what they change was loaded
let loaded = false;
let drawing = 0;
let refreshing = 0;
let retrying = 0;
let verdictError = "";
let picturesAt = 0;
let lastOverview = null; // of the last complete load

/** Loads everything anew: at first, after each reconnect, and now and then. */
async function load() {
  clearTimeout(retrying);
  if (await connection.attempt("jobs", loadAll)) return;
  clearTimeout(retrying); // Loads can overlap, but one retry is enough.
  retrying = setTimeout(load, RETRY_AFTER_MS);
}

async function loadAll() {
  waiting = [];
  loaded = false;
  const [overview, , recent] = await Promise.all([ask.overview(), timeline.catchUp(), ask.history({ limit: 60, skips: true })]);
  showUser(overview.user);
  model.overview(overview);
  model.past(recent.events);
  const [status, locks] = await Promise.all([ask.status(), ask.locks()]);
  model.status(status);
  model.locks(locks);
  loaded = true;
  const known = new Set(recent.events.map((event) => JSON.stringify(event)));
  for (const event of waiting) if (!known.has(JSON.stringify(event))) model.event(event);
  drawAll();
  if (lastOverview && model.hasRecoveredSince(lastOverview)) {
    timeline.reload();
    navigation.recovered();
  }
  lastOverview = { since: model.since, partial: model.partial };
  navigation.loaded();
  loadVerdicts();
}

/** @param {string | null} user the name from a proxy's login, which replaces the token */
function showUser(user) {
  token.fromProxy = Boolean(user);
  byId("token-button").hidden = token.fromProxy;
  say(byId("user"), user ?? "");
}

async function loadVerdicts() {
  try {
    takeVerdicts(model, await ask.contention());
    verdictError = "";
  } catch (failure) {
    verdictError = `The recommendations could not be loaded: ${failure.message}`;
  }
  later();
}

async function look() {
  if (document.hidden || !loaded) return;
  await connection.attempt("status", async () => {
    const answer = await ask.status();
    if (model.isOutdatedBy(answer) || model.hasRecoveredSince(model)) return load();
    for (const id of model.status(answer)) changed.add(id);
    later();
  });
}

async function loadLocks() {
  if (document.hidden || !loaded) return;
  if (verdictError) loadVerdicts();
  await connection.attempt("locks", async () => model.locks(await ask.locks()));
  later();
}

function heard(event) {
  if (!loaded) {
    waiting.push(event);
    return;
  }
  model.event(event);
  announce(judged(event, model));
  const unsuccessful = event.event === "released" && event.outcome !== "succeeded";
  if (unsuccessful || event.scope || event.event.startsWith("store-")) refreshSoon();
  if (event.indexer) changed.add(event.indexer);
  later();
}

/** Fetches the status early, once for a burst of events. */
function refreshSoon() {
  refreshing ||= setTimeout(() => look().finally(() => (refreshing = 0)), DRAW_AFTER_MS);
}

/** Draws what has changed, soon: many events of one moment are drawn once. */
function later() {
  drawing ||= setTimeout(draw, DRAW_AFTER_MS);
}

function draw() {
  drawing = 0;
  noteFocus();
  indexers.draw(changed);
  navigation.draw(changed);
  changed.clear();
  indexers.arrange();
  say(byId("deployment"), deploymentText(model));
  servers(model);
  stores(model);
  programs(model);
  drawProblems(model, act);
  say(byId("foot"), (model.partial.length ? `The history is incomplete: ${local(model.partial.join("; "))}. ` : "") + verdictError);
  if (Date.now() - picturesAt > PICTURES_EVERY_MS) drawPictures();
}

function drawPictures() {
  picturesAt = Date.now();
  timeline.draw();
}

function drawAll() {
  indexers.draw();
  indexers.arrange();
  draw();
  drawPictures();
  document.body.dataset.ready = "true";
}

function tick() {
  connection.tick();
  if (document.hidden || !loaded) return;
  noteFocus();
  indexers.tick();
  navigation.tick();
  if (Date.now() - picturesAt > 2 * PICTURES_EVERY_MS) {
    servers(model);
    drawPictures();
  }
}

const stream = new EventStream(heard, (state, detail = {}) => {
  connection.set(state, detail);
  if (state === "live") load();
  if (state === "token" && !detail.wasRefused) actions.askToken();
  if (state === "live" && detail.wasRefused) actions.dismissTokenForm();
});

setInterval(tick, 1000);
setInterval(look, STATUS_EVERY_MS);
setInterval(loadLocks, LOCKS_EVERY_MS);
setInterval(() => !document.hidden && loaded && load(), RELOAD_EVERY_MS);
document.addEventListener("visibilitychange", look);
keepFocus();
keepToastsOnTop();
stream.run();
