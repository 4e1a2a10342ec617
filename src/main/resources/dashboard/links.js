/* The addresses of jobs, runs and last night. They are fragments, so they work under any path prefix. */
import { el } from "./dom.js";

const JOB = /^#\/jobs\/([^/]+)(?:\/runs\/([^/]+))?\/?$/;

export const LAST_NIGHT = "#/night";

/**
 * Also accepts unpaired surrogates, which encodeURIComponent refuses and a foreign event may contain.
 * @param {string} name
 */
const encoded = (name) => encodeURIComponent(String(name).replace(/\p{Cs}/gu, "\ufffd"));

/** @param {{indexer: string, runId: string}} run */
export const toRun = (run) => `#/jobs/${encoded(run.indexer)}/runs/${encoded(run.runId)}`;

/**
 * A link to a job. A long name wraps between its words.
 * @param {string} id
 * @param {object} [attributes]
 */
export function jobLink(id, attributes = {}) {
  const words = id.split(/(?<=[_.-])/).flatMap((word, place) => (place ? [el("wbr"), word] : [word]));
  return el("a", { href: `#/jobs/${encoded(id)}`, ...attributes }, ...words);
}

/**
 * The job and the run that an address names.
 * @param {string} hash
 * @returns {{job?: string, runId?: string}}
 */
export function addressed(hash) {
  const [, job, runId] = JOB.exec(hash) ?? [];
  return { job: job && decoded(job), runId: runId && decoded(runId) };
}

/**
 * A damaged link keeps its text, and is then reported like any unknown name.
 * @param {string} part
 */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
