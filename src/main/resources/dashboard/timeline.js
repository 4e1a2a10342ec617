/* All runs of a period, in one band per job or node. uPlot provides the time axis and the selection. */
import uPlot from "./uplot.js";
import { byId, colour, say } from "./dom.js";
import { absentJobs } from "./absent.js";
import * as ask from "./api.js";
import { drawBands } from "./bands.js";
import { bandsByJob, bandsByNode, drawLabels, GAP, isUnsuccessful, summary } from "./lanes.js";
import { LAST_NIGHT, toRun } from "./links.js";
import { fetchRunEvents } from "./runhistory.js";
import { drawRunsTable } from "./runstable.js";
import { runName } from "./scope.js";
import { axisTimes, dateAndTime, lastNight, length, moment } from "./times.js";
import { isUnknown, mysqlOnly, outcome, whyStarted } from "./words.js";

const HOUR = 3600000;
const RETRY_AFTER_MS = 3000;
const ROW_PX = 14;
const AXIS_PX = 28; // also the padding of .timeline-labels
const MAX_NODE_CHART_PX = 460;
const UNFOLDED_JOBS = 40;
const FITTING = [HOUR / 6, HOUR, 3 * HOUR];

export class Timeline {
  #fixed = null; // a stretch that was asked for; null: the last hours
  #plot = null;
  #bands = [];
  #boxes = [];
  #chosen = null;
  #night = null; // the period that "last night" meant when it was selected
  #nightJobs = []; // the jobs, with their first due time in that period
  #allJobs = false;
  #loads = 0;
  #loading = false;
  #gap = ""; // why runs of the period are missing
  #caveat = ""; // set if the history itself may lack runs
  #caughtUpAt = 0;

  constructor(model) {
    this.model = model;
    this.box = byId("timeline");
    byId("range").addEventListener("change", () => this.#rangeChanged());
    byId("timeline-back").addEventListener("click", () => this.#show(null));
    byId("timeline-more").addEventListener("click", () => { this.#allJobs = true; this.draw(); });
    for (const id of ["rows-by", "runs-unsuccessful"]) byId(id).addEventListener("change", () => this.draw());
    byId("runs-table-box").addEventListener("toggle", () => this.draw());
    this.box.addEventListener("keydown", (key) => this.#key(key));
    new ResizeObserver(() => this.#plot && this.draw()).observe(this.box);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.#rebuild());
  }

  /** The stretch shown, in the server's time. */
  range() {
    const now = this.model.now();
    if (!this.#fixed && this.#night) return [this.#night[0], Math.min(this.#night[1], now)];
    return this.#fixed ?? [now - (Number(byId("range").value) * HOUR || this.#fitting(now)), now];
  }

  /** The shortest stretch that has all runs of the last hours. */
  #fitting(now) {
    const oldest = now - [...this.model.runs.values()].reduce((first, run) => Math.min(first, run.start), this.model.runs.size ? now : -Infinity);
    return FITTING.find((stretch) => stretch >= oldest) ?? FITTING.at(-1);
  }

  showNight() {
    byId("range").value = "night";
    this.#rangeChanged();
  }

  showRecent() {
    byId("range").value = "0";
    this.#rangeChanged();
  }

  showsNight() {
    return this.#night !== null;
  }

  #rangeChanged() {
    this.#night = byId("range").value === "night" ? lastNight(this.model.now()) : null;
    history.replaceState(null, "", location.pathname + (this.#night ? LAST_NIGHT : ""));
    this.#show(null);
  }

  /** Loads the runs that live events may have missed. A long period is expensive, so it is not loaded again. */
  async catchUp() {
    const now = this.model.now();
    const [from, to] = this.range();
    const since = Math.max(from, this.#caughtUpAt - HOUR);
    if (since < to) this.model.past((await fetchRunEvents(since, to, now)).events);
    this.#caughtUpAt = now;
  }

  async reload() {
    const load = ++this.#loads;
    this.#loading = true;
    let gap;
    let caveat = "";
    try {
      const answer = await fetchRunEvents(...this.range(), this.model.now());
      this.model.past(answer.events);
      ({ gap, caveat } = answer);
      if (this.#night && !this.#fixed) this.#nightJobs = (await ask.overviewDueFrom(this.#night[0])).indexers;
    } catch (failure) {
      gap = `Runs may be missing, because the history could not be loaded: ${failure.message}`;
      setTimeout(() => load === this.#loads && this.reload(), RETRY_AFTER_MS);
    }
    if (load !== this.#loads) return;
    this.#loading = false;
    this.#gap = gap;
    this.#caveat = caveat;
    this.draw();
  }

  #show(stretch) {
    this.#fixed = stretch;
    byId("timeline-back").hidden = !stretch;
    this.reload();
    this.draw();
  }

  /** The runs that are shown. */
  runs() {
    const [from, to] = this.range();
    return [...this.model.runs.values()].filter((run) => run.node && run.start <= to && (run.end ?? this.model.now()) >= from);
  }

  draw() {
    if (!this.box.clientWidth) return; // A run's page is shown instead.
    const runs = this.runs();
    const now = this.model.now();
    const byNode = byId("rows-by").value === "node";
    const bands = byNode ? bandsByNode(runs, now, [...this.model.nodes.keys()]) : bandsByJob(runs, now);
    this.#bands = byNode || this.#allJobs ? bands : bands.slice(0, UNFOLDED_JOBS);
    byId("timeline-more").hidden = this.#bands.length === bands.length;
    say(byId("timeline-more"), `Show all ${bands.length} jobs`);
    const rowPx = byNode ? Math.min(ROW_PX, MAX_NODE_CHART_PX / this.#height()) : ROW_PX;
    drawLabels(byId("timeline-labels"), this.#bands, rowPx);
    drawRunsTable(runs, now);
    this.#summarize(runs);
    const size = { width: this.box.clientWidth, height: Math.round(this.#height() * rowPx) + AXIS_PX };
    const [from, to] = this.range();
    const data = [[from / 1000, to / 1000], [null, null]];
    if (!this.#plot) this.#plot = new uPlot({ ...this.#options(), ...size }, data, this.box);
    else if (this.#plot.width !== size.width || this.#plot.height !== size.height) this.#plot.setSize(size);
    this.#plot.setData(data, true);
  }

  #rebuild() {
    this.#plot?.destroy();
    this.#plot = null;
    this.draw();
  }

  #summarize(runs) {
    const [from, to] = this.range();
    const period = this.#night || this.#fixed ? `${dateAndTime(from)} to ${dateAndTime(to)}. ` : "";
    const complete = this.#night && !this.#fixed && !this.#loading && !this.#gap;
    const sentences = [(runs.length > 0 || !this.#gap) && summary(runs), this.#gap, period && this.#caveat].filter(Boolean);
    say(byId("timeline-summary"), period + (this.#loading || !this.#caughtUpAt ? "Loading…" : sentences.join(" ")));
    const { due, others } = absentJobs(complete ? this.#nightJobs : [], runs, this.model.problems, to);
    say(byId("absent-due"), due);
    say(byId("absent-others"), others);
  }

  #options() {
    const axis = { stroke: colour("--muted"), grid: { stroke: colour("--line"), width: 1 }, ticks: { stroke: colour("--line"), width: 1 }, font: "12px system-ui, sans-serif" };
    return {
      legend: { show: false },
      cursor: { y: false, points: { show: false }, drag: { x: true, y: false, setScale: false } },
      padding: [0, 18, 0, 18],
      scales: { x: { time: true, range: () => this.range().map((time) => time / 1000) }, y: { dir: -1, range: () => [0, this.#height()] } },
      axes: [{ ...axis, side: 0, size: AXIS_PX, values: axisTimes, space: 55 }, { show: false }],
      series: [{}, { show: true, paths: () => null, points: { show: false } }],
      hooks: {
        draw: [(plot) => { this.#boxes = drawBands(plot, this.#bands, this.model, this.range(), this.#chosen); }],
        setSelect: [(plot) => this.#select(plot)],
        ready: [(plot) => {
          // Not uPlot's own hook, which also tells of cursors that nobody moved.
          plot.over.addEventListener("mousemove", (mouse) => this.#hover(plot, mouse));
          plot.over.addEventListener("click", () => this.#click());
        }],
      },
    };
  }

  #height() {
    const last = this.#bands.at(-1);
    return last ? last.top + last.rows + GAP / 2 : 1;
  }

  #select(plot) {
    if (plot.select.width < 8) return;
    const stretch = [plot.posToVal(plot.select.left, "x") * 1000, plot.posToVal(plot.select.left + plot.select.width, "x") * 1000];
    plot.setSelect({ left: 0, width: 0, top: 0, height: 0 }, false);
    this.#show(stretch);
  }

  #hover(plot, mouse) {
    const ratio = devicePixelRatio;
    const [x, y] = [mouse.offsetX * ratio + plot.bbox.left, mouse.offsetY * ratio + plot.bbox.top];
    const hits = this.#boxes.filter((box) => x >= box.x - 2 && x <= box.x + box.w + 2 && y >= box.y && y <= box.y + box.h);
    // Short runs share pixels, and the unsuccessful one is drawn on top.
    this.#choose((hits.find((box) => isUnsuccessful(box.run)) ?? hits[0])?.run ?? null);
  }

  #click() {
    if (this.#chosen) location.hash = toRun(this.#chosen);
  }

  #key(key) {
    const step = { ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity }[key.key];
    if (!step && key.key !== "Enter") return;
    key.preventDefault();
    if (!step) return this.#click();
    const runs = this.runs().sort((a, b) => a.start - b.start);
    const outside = step < 0 ? runs.length : -1;
    const place = (this.#chosen ? runs.indexOf(this.#chosen) : outside) + step;
    this.#choose(runs[Math.max(0, Math.min(runs.length - 1, place))] ?? null);
  }

  #choose(run) {
    if (run === this.#chosen) return;
    this.#chosen = run;
    if (run) say(byId("timeline-said"), runWords(run, this.model.now()));
    this.#plot.redraw(false);
  }
}

/** A run in a sentence. */
export function runWords(run, now) {
  let how = run.outcome ? `${outcome(run)} after ${length((run.end ?? now) - run.start)}` : `running for ${length(now - run.start)}`;
  if (isUnknown(run)) how = outcome(run);
  return `${runName(run)} on ${run.node}, from ${moment(run.start)}: ${how} (${whyStarted(run)})${mysqlOnly(run) ? "; held in MySQL only" : ""}.`;
}
