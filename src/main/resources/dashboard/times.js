/* Times as people read them. All are milliseconds since 1970 or lengths in milliseconds. */

export const at = (text) => (typeof text === "string" ? Date.parse(text) : NaN);

const twoDigits = (...numbers) => numbers.map((number) => String(number).padStart(2, "0"));
const dayOf = (date) => twoDigits(date.getFullYear(), date.getMonth() + 1, date.getDate()).join("-");
const clockOf = (date) => twoDigits(date.getHours(), date.getMinutes(), date.getSeconds()).join(":");

/** 2026-12-27 14:05:09, in the browser's time zone. */
export const dateAndTime = (time) => (Number.isFinite(time) ? `${dayOf(new Date(time))} ${clockOf(new Date(time))}` : "?");

/** The same without today's date, for tables and labels. */
export const moment = (time) => dateAndTime(time).replace(`${dayOf(new Date())} `, "");

/** From 18:00 yesterday to 08:00 today, in the browser's time zone. */
export function lastNight(now) {
  const evening = new Date(now);
  evening.setDate(evening.getDate() - 1);
  return [evening.setHours(18, 0, 0, 0), new Date(now).setHours(8, 0, 0, 0)];
}

/** Labels for an axis whose places are seconds since 1970: dates, minutes or seconds, as their distance requires. */
export function axisTimes(plot, places) {
  if (places[1] - places[0] >= 23 * 3600) return places.map((place) => dayOf(new Date(place * 1000)));
  const characters = places[1] - places[0] < 60 ? 8 : 5;
  return places.map((place) => clockOf(new Date(place * 1000)).slice(0, characters));
}

/** A text of the node's with its times as this page writes them. */
export const local = (text) => String(text).replace(/\b\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d+)?)?Z/g, (time) => dateAndTime(at(time)));

/** 850 ms, 12 s, 3 min 4 s, 2 h 5 min, 3 d 4 h. */
export function length(ms) {
  if (!Number.isFinite(ms)) return "?";
  if (ms < 1000) return `${Math.max(0, Math.round(ms))} ms`;
  const s = Math.floor(ms / 1000);
  if (s < 60) return `${s} s`;
  if (s < 3600) return pair(Math.floor(s / 60), "min", s % 60, "s");
  if (s < 86400) return pair(Math.floor(s / 3600), "h", Math.floor((s % 3600) / 60), "min");
  return pair(Math.floor(s / 86400), "d", Math.floor((s % 86400) / 3600), "h");
}

const pair = (large, largeUnit, small, smallUnit) => `${large} ${largeUnit}` + (small ? ` ${small} ${smallUnit}` : "");

/** What is left of something: rounded up, so that what is still to come is never 0 s. */
export const left = (ms) => length(Math.ceil(Math.max(0, ms) / 1000) * 1000).replace(/^0 ms$/, "0 s");

/** The same in whole seconds, for what moves. */
export const whole = (ms) => length(Math.floor(Math.max(0, ms) / 1000) * 1000).replace(/^0 ms$/, "0 s");

export const ago = (ms) => (ms < 5000 ? "just now" : `${whole(ms)} ago`);
