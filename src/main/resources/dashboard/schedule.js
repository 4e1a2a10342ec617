/* Describes when a job runs. */
import { length } from "./times.js";

/** @typedef {{cron: string, zone: string}} Schedule */

/**
 * @typedef {object} Job the job's entry in /api/overview
 * @property {Schedule | null} schedule
 * @property {Schedule | null} expectSchedule
 * @property {number | null} expectEveryMs
 * @property {string[]} after
 * @property {{startable?: boolean} | null} lock the job's entry in /api/status
 */

const BROWSER_ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone;

/**
 * Names the zone unless it is the one in which the page shows times.
 * @param {Schedule} schedule
 */
const cronText = ({ cron, zone }) => (zone === BROWSER_ZONE ? cron : `${cron} (${zone})`);

/** @param {Job} job */
export function scheduleText({ schedule, expectSchedule, expectEveryMs, after, lock }) {
  const parts = [
    schedule && cronText(schedule),
    !schedule && expectSchedule && `expected ${cronText(expectSchedule)}`,
    !schedule && expectEveryMs && `expected every ${length(expectEveryMs)}`,
    after.length > 0 && `after ${after.join(", ")}`,
  ];
  return parts.filter(Boolean).join(", ") || (lock?.startable === false ? "none" : "when triggered");
}
