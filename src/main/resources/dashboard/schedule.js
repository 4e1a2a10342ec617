/* Describes when a job runs. */
import { at, length, moment } from "./times.js";

/** @typedef {{cron: string, zone: string}} Schedule */

/**
 * @typedef {object} Job the job's entry in /api/overview
 * @property {Schedule[]} schedules
 * @property {Schedule[]} expectSchedules
 * @property {number | null} expectEveryMs
 * @property {string[]} after
 * @property {{startable?: boolean, nextScheduledAt?: string | null, nextExpectedAt?: string | null} | null} lock the job's entry in /api/status
 */

const BROWSER_ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone;

/**
 * Names the zone unless it is the one in which the page shows times, or has no effect.
 * @param {Schedule[]} schedules at least one, all in the same zone
 */
function cronText(schedules) {
  const text = schedules.map(({ cron }) => cron).join(" and ");
  const { zone } = schedules[0];
  return zone === BROWSER_ZONE || schedules.every(({ cron }) => /^@every/i.test(cron)) ? text : `${text} (${zone})`;
}

/**
 * As in `status`, a tilde marks a run that is expected, but that no node schedules.
 * @param {Job} job
 */
export function nextText({ lock }) {
  if (lock?.nextScheduledAt) return `next ${moment(at(lock.nextScheduledAt))}`;
  return lock?.nextExpectedAt ? `next ~${moment(at(lock.nextExpectedAt))}` : "";
}

/** @param {Job} job */
export function scheduleText({ schedules = [], expectSchedules = [], expectEveryMs, after, lock }) {
  const scheduled = schedules.length > 0;
  const parts = [
    scheduled && cronText(schedules),
    !scheduled && expectSchedules.length > 0 && `expected ${cronText(expectSchedules)}`,
    !scheduled && expectEveryMs && `expected every ${length(expectEveryMs)}`,
    after.length > 0 && `after ${after.join(", ")}`,
  ];
  return parts.filter(Boolean).join(", ") || (lock?.startable === false ? "started by cron or exec" : "when triggered");
}
