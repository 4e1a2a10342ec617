/* The chart of a job's run durations, by uPlot. */
import uPlot from "./uplot.js";
import { colour, el } from "./dom.js";
import { axisTimes, length } from "./times.js";

const HEIGHT = 150;
const MAX_POINTS = 100;
const STEPS = [0.001, 0.005, 0.02, 0.1, 0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14400, 28800, 86400].map((s) => s * 1000);

/** A box that draws itself once it has a width; `destroy()` frees it. */
function chart(title, options, data) {
  const box = el("div", { class: "chart", role: "img", "aria-label": title });
  let plot = null;
  const watch = new ResizeObserver(() => {
    if (!box.clientWidth) return;
    if (plot) plot.setSize({ width: box.clientWidth, height: HEIGHT });
    else plot = new uPlot({ ...options, width: box.clientWidth, height: HEIGHT, legend: { show: false }, cursor: { show: false } }, data, box);
  });
  watch.observe(box);
  return { node: box, destroy: () => { watch.disconnect(); plot?.destroy(); } };
}

const axis = () => ({ stroke: colour("--muted"), grid: { stroke: colour("--line"), width: 1 }, ticks: { stroke: colour("--line"), width: 1 }, font: "11px system-ui, sans-serif" });

/** @param runs completed runs, newest first */
export function durations(runs, usualMs) {
  const ended = runs.toReversed();
  const series = (succeeded) => ended.map((run) => ((run.outcome === "succeeded") === succeeded ? run.durationMs : null));
  const data = [ended.map((run) => run.start / 1000), series(true), ended.map(() => usualMs ?? null), series(false)];
  const line = { stroke: colour("--running"), width: 1.5, spanGaps: true, points: { show: ended.length <= MAX_POINTS, size: 5, fill: colour("--running") } };
  const failures = { stroke: colour("--bad"), paths: () => null, points: { show: true, size: 8, fill: colour("--bad") } };
  const margin = Math.max(30, (data[0].at(-1) - data[0][0]) / 100);
  return chart("Run durations; failed runs are marked", {
    // uPlot would show a single run on an axis of a thousand days.
    scales: { x: { range: [data[0][0] - margin, data[0].at(-1) + margin] }, y: { range: (plot, low, high) => [0, (high || 1) * 1.1] } },
    axes: [{ ...axis(), values: axisTimes, space: 80 }, { ...axis(), size: 72, incrs: STEPS, values: (plot, splits) => splits.map((split) => (split ? length(split) : "0")) }],
    series: [{}, line, { stroke: colour("--muted"), dash: [4, 4], width: 1, points: { show: false } }, failures],
  }, data);
}
