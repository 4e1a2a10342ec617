/* Decides when a job has work to cancel, and describes a cancellation before and after it. Pure. */

/**
 * @typedef {object} JobLock the job's entry in /api/status
 * @property {boolean | null} held
 * @property {string | null} [holder] the node
 * @property {string | null} [blockedBy]
 * @property {boolean} [stopping]
 * @property {string} [state]
 * @property {object | null} [waiting] the queued trigger
 * @property {boolean} [retryPending]
 */

/**
 * @typedef {object} Job
 * @property {JobLock | null} lock
 * @property {object[]} queued the queued events since the job's last start
 */

/**
 * @typedef {object} Cancellation the response of POST /api/cancellations
 * @property {string} indexer
 * @property {string | null} stoppedOn
 * @property {boolean} droppedTrigger
 * @property {boolean} droppedRetry
 * @property {boolean} stillHeld
 */

const list = new Intl.ListFormat("en");

/**
 * What a cancellation would do. Empty if the job has nothing to cancel.
 * @param {Job} job
 * @returns {string[]}
 */
function effects({ lock, queued }) {
  if (!lock || lock.held === null) return [];
  const running = Boolean(lock.held && lock.holder && !lock.blockedBy && !lock.stopping);
  const pending = Boolean(lock.waiting) || queued.length > 0 || (lock.state === "waiting" && !lock.retryPending && !running);
  return [
    ...(running ? [`stops the run on ${lock.holder}`] : []),
    ...(pending ? ["drops the pending run"] : []),
    ...(lock.retryPending && !running && !pending ? ["drops the pending retry"] : []),
  ];
}

/** @param {Job} job */
export function canCancel(job) {
  return effects(job).length > 0;
}

/**
 * The text of the confirmation.
 * @param {Job} job
 */
export function cancelWarning(job) {
  const effect = list.format(effects(job)) || "stops any run and drops pending work";
  return `This ${effect}. Cancelled work is not repeated. Later triggers run as usual; pause the job to prevent that.`;
}

/** @param {Cancellation} result */
export function cancelSummary({ indexer, stoppedOn, droppedTrigger, droppedRetry, stillHeld }) {
  const done = [
    ...(stoppedOn ? [`stopping the run on ${stoppedOn}`] : []),
    ...(droppedTrigger ? ["dropped the pending run"] : []),
    ...(droppedRetry ? ["dropped the pending retry"] : []),
  ];
  const holder = stillHeld ? " Something other than the job's run still holds its lock." : "";
  return `${indexer}: ${done.join("; ") || "nothing to cancel"}.${holder}`;
}
