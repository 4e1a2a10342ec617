/* Saves a run's output as a file. The page fetches the chunks itself, because a plain link could not carry the token. */
import * as ask from "./api.js";
import { el } from "./dom.js";
import { errorToast } from "./say.js";

/** The browser reads the file after the click has returned. */
const KEEP_FILE_MS = 60000;

/**
 * Saves the output unchanged. The name of an incomplete file ends in "-partial.log".
 * @param {{indexer: string, runId: string}} run
 * @param {(text: string) => void} report receives the progress and the result
 */
export async function downloadOutput(run, report) {
  try {
    const { file, reasons } = await collect(run, report);
    const name = `${run.indexer}-${run.runId}${reasons.length > 0 ? "-partial" : ""}.log`;
    const href = URL.createObjectURL(file);
    el("a", { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), KEEP_FILE_MS);
    report([`Downloaded ${name} (${size(file.size)}).`, ...reasons].join(" "));
  } catch (failure) {
    const text = `The download failed, and no file was saved: ${/** @type {Error} */ (failure).message}`;
    report(text);
    errorToast(`${run.indexer}: ${text}`); // The user may have left the run's page.
  }
}

/**
 * @param {{indexer: string, runId: string}} run
 * @param {(text: string) => void} report
 */
async function collect(run, report) {
  const parts = [];
  /** @type {Set<string>} */
  const reasons = new Set();
  let bytes = 0;
  /** @type {number | undefined} */
  let offset = 0;
  while (offset !== undefined) {
    report(`Downloading… ${size(bytes)}`);
    /** @type {import("./output.js").Chunk} */
    const chunk = await ask.fullOutput(run, offset);
    const part = new Blob([chunk.text]);
    parts.push(part);
    bytes += part.size;
    if (chunk.partial) reasons.add(chunk.partial);
    offset = chunk.next;
  }
  return { file: new Blob(parts, { type: "text/plain;charset=utf-8" }), reasons: [...reasons] };
}

/** @param {number} bytes */
function size(bytes) {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
