/* Names the jobs that have no run in a period, first those that should have run. Pure. */
import { runName } from "./scope.js";
import { at } from "./times.js";

/**
 * @typedef {object} Job the job's entry in /api/overview, requested for the start of the period
 * @property {string} indexer
 * @property {boolean} enabled
 * @property {string[]} after
 * @property {string | null} firstDueAt
 */

const MAX_OTHERS_NAMED = 10;
const names = new Intl.Collator();
const list = new Intl.ListFormat("en");

/**
 * @param {Job[]} jobs
 * @param {import("./runpage.js").Run[]} runs those of the period
 * @param {import("./problems.js").Problem[]} problems
 * @param {number} end
 * @returns {{due: string, others: string}} sentences, which are empty if they would name no job
 */
export function absentJobs(jobs, runs, problems, end) {
  const ran = new Set(runs.map(runName));
  // An expectEvery that is longer than the period can also have run out by its end.
  const overdue = problems.filter(({ kind, since }) => kind === "overdue" && at(since) < end).map(({ subject }) => subject);
  const scheduled = jobs.filter((job) => at(job.firstDueAt) < end).map((job) => job.indexer);
  const missed = [...overdue, ...scheduled].filter((name) => !ran.has(name));
  const ended = runs.filter((run) => (run.end ?? Infinity) < end).map(runName);
  const absent = jobs.filter((job) => !ran.has(job.indexer));
  const expected = withFollowers([...missed, ...ended], absent);
  const due = absent.filter((job) => expected.has(job.indexer));
  const others = absent.filter((job) => !expected.has(job.indexer));
  const unscheduled = others.filter((job) => job.enabled && !job.firstDueAt && job.after.length === 0);
  const notDue = others.filter((job) => !unscheduled.includes(job));
  const sentences = [
    sentence("No known schedule and no recorded run", unscheduled, MAX_OTHERS_NAMED),
    sentence("Not due", notDue, MAX_OTHERS_NAMED),
  ];
  return { due: sentence("Due, but no recorded run", due, Infinity), others: sentences.join(" ").trim() };
}

/**
 * Adds the jobs that run after these, directly or through others.
 * @param {string[]} first
 * @param {Job[]} jobs
 */
function withFollowers(first, jobs) {
  const followers = jobs.filter((job) => job.enabled && job.after.length > 0);
  const all = new Set(first);
  // The loop also visits the names that it adds.
  for (const name of all) {
    for (const job of followers) {
      if (job.after.includes(name)) all.add(job.indexer);
    }
  }
  return all;
}

/**
 * @param {string} label
 * @param {Job[]} jobs
 * @param {number} limit
 */
function sentence(label, jobs, limit) {
  if (jobs.length === 0) return "";
  const named = jobs.map((job) => job.indexer).sort(names.compare).slice(0, limit);
  if (jobs.length > limit) named.push(`${jobs.length - limit} more`);
  return `${label}: ${list.format(named)}.`;
}
