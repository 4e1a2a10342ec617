/* A run with a scope is an exec of several jobs or of all jobs. Its events name the first job, but it is not that job's run. */

/**
 * The name to show for a run or for one of its events.
 * @param {{indexer: string, scope?: string}} run
 */
export function runName({ indexer, scope }) {
  if (!scope) return indexer;
  return scope === "all" ? "deployment (exec --all)" : "exec of several jobs";
}
