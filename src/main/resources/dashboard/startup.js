/* Reloads the page if one of its scripts fails to load, as when a load balancer picks a node that has just stopped.
   This is a classic script, so that it runs before the modules and without them. */

const RELOAD_AFTER_MS = 3000;

/** Waits for the page to be available, because a proxy's error page would not retry. */
async function reloadWhenAvailable() {
  const answer = await fetch(location.origin + location.pathname, { cache: "no-store" }).catch(() => null);
  if (answer?.ok) location.reload();
  else setTimeout(reloadWhenAvailable, RELOAD_AFTER_MS);
}

/** @param {Event} event */
function reportMissingScript(event) {
  if (!(event.target instanceof HTMLScriptElement)) return;
  document.getElementById("stale")?.removeAttribute("hidden");
  document.getElementById("stale-why")?.replaceChildren("The page's scripts could not be loaded. Retrying…");
  setTimeout(reloadWhenAvailable, RELOAD_AFTER_MS);
}

addEventListener("error", reportMissingScript, { capture: true });
