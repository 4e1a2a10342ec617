/* Describes when a job runs. */
import { at, length, moment } from "./times.js";

/** @typedef {{cron: string, zone: string}} Schedule */

/**
 * @typedef {object} Job the job's entry in /api/overview
 * @property {Schedule[]} schedules
 * @property {Schedule[]} expectSchedules
 * @property {number | null} expectEveryMs
 * @property {string[]} after
 * @property {number} [pauseEnd] by the server's clock
 * @property {{startable?: boolean, nextScheduledAt?: string | null, nextExpectedAt?: string | null} | null} lock the job's entry in /api/status
 */

const BROWSER_ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone;

/**
 * Whether the schedules depend on a zone other than the one in which the page shows times.
 * @param {Schedule[]} schedules
 */
const hasOtherZone = (schedules) => schedules.some(({ cron, zone }) => zone !== BROWSER_ZONE && !/^@every/i.test(cron));

/** @param {Schedule[]} schedules at least one, all in the same zone */
function cronText(schedules) {
  const text = schedules.map(({ cron }) => cron).join(" and ");
  return hasOtherZone(schedules) ? `${text} (${schedules[0].zone})` : text;
}

/**
 * As in `status`, a tilde marks a run that is expected, but that no node schedules.
 * @param {Job} job
 */
export function nextText(job) {
  const { schedules = [], expectSchedules = [], lock } = job;
  const zone = hasOtherZone(schedules.length > 0 ? schedules : expectSchedules) ? " (your time)" : "";
  const time = at(lock?.nextScheduledAt ?? lock?.nextExpectedAt);
  if (Number.isNaN(time)) return "";
  return `${isSkipped(job, time) ? "skips" : "next"} ${lock?.nextScheduledAt ? "" : "~"}${moment(time)}${zone}`;
}

/**
 * Whether the job is still paused at this time.
 * @param {Job} job
 * @param {number} time
 */
export const isSkipped = ({ pauseEnd = 0 }, time) => time < pauseEnd;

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
