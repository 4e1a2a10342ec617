/* The node's token. While a node is down, any local user can listen on its port or serve a page in its place. The page therefore
   sends a proof instead of the token, and stores the token only if the user asks for that. */

/** One proxy may serve several fleets under different prefixes. */
const STORAGE_KEY = `token ${location.pathname}`;

let known = withStorage((storage) => storage.getItem(STORAGE_KEY)) ?? "";
/** @type {string | null} the token that the node has refused in its latest response */
let refused = null;
const listeners = [];

/**
 * A browser that blocks site data throws on every access.
 * @param {(storage: Storage) => string | null | void} use
 */
function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return null;
  }
}

export const token = {
  /** Whether a proxy adds the token to every request. */
  fromProxy: false,
  get: () => known,
  /** Whether the page has a token that the node has not refused. */
  isUsable: () => token.fromProxy || (Boolean(known) && known !== refused),
  set(value) {
    known = value;
    for (const listener of listeners) listener();
  },
  isRemembered: () => Boolean(withStorage((storage) => storage.getItem(STORAGE_KEY))),
  /** @param {boolean} wanted whether the current token is stored, or the stored one removed */
  remember(wanted) {
    withStorage((storage) => (wanted ? storage.setItem(STORAGE_KEY, known) : storage.removeItem(STORAGE_KEY)));
  },
  onChange: (listener) => listeners.push(listener),

  /** Fetches one of the node's paths, and repeats the request with a proof if the node asks for one. */
  async fetch(path, options) {
    // Relative to the page, which a proxy may serve under a prefix. The proof covers the path that the node sees.
    const url = new URL(`.${path}`, location.origin + location.pathname);
    const method = options.method ?? "GET";
    const answer = await send(url, options, "none");
    const challenge = /Proof [\w-]+/.exec(answer.headers.get("WWW-Authenticate"))?.[0];
    // A change that was not refused has been made and must not be repeated.
    if (!known || !challenge || (method !== "GET" && answer.status !== 401)) return answer;
    await answer.body?.cancel(); // it may be a stream of events
    const tried = known;
    const proven = await send(url, options, await proof(challenge, `${method} ${path}`));
    if (proven.headers.has("WWW-Authenticate")) refused = tried;
    else if (proven.ok && refused === tried) refused = null;
    return proven;
  },
};

/** Leaves the standard Authorization header and status 401 to a proxy's login. Behind one, the node refuses with 403. */
async function send(url, options, authorization) {
  const headers = { ...options.headers, "Coordinator-Authorization": authorization };
  const answer = await fetch(url, { ...options, headers });
  const needsToken = answer.status === 403 && answer.headers.has("WWW-Authenticate");
  return needsToken ? new Response(answer.body, { status: 401, headers: answer.headers }) : answer;
}

async function proof(challenge, request) {
  // Browsers have no cryptography for pages that came over a network in plain text; there everybody can listen anyway.
  if (!crypto.subtle) return `Bearer ${known}`;
  const bytes = (text) => new TextEncoder().encode(text);
  const key = await crypto.subtle.importKey("raw", bytes(known), { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  const hash = new Uint8Array(await crypto.subtle.sign("HMAC", key, bytes(`${challenge} ${request}`)));
  return `${challenge} ${Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}
