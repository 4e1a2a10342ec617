/* The node's token. Only this page has it, and only until it is loaded anew: while a node is down, anybody on its host may serve another
   page, or listen, in its place. So the node is shown that we know the token, and not the token. */

let known = "";
const listeners = [];

export const token = {
  get: () => known,
  set(value) {
    known = value;
    for (const listener of listeners) listener();
  },
  onChange: (listener) => listeners.push(listener),

  /** Fetches one of the node's paths, and repeats the request with a proof if the node asks for one. */
  async fetch(path, options) {
    // Relative to the page, which a proxy may serve under a prefix. The proof covers the path that the node sees.
    const url = new URL(`.${path}`, location.origin + location.pathname);
    const method = options.method ?? "GET";
    const answer = await fetch(url, options);
    const challenge = /Proof [\w-]+/.exec(answer.headers.get("WWW-Authenticate"))?.[0];
    // A change that was not refused has been made and must not be repeated.
    if (!known || !challenge || (method !== "GET" && answer.status !== 401)) return answer;
    await answer.body?.cancel(); // it may be a stream of events
    // The standard Authorization header stays free for a proxy's login.
    const headers = { ...options.headers, "Coordinator-Authorization": await proof(challenge, `${method} ${path}`) };
    return fetch(url, { ...options, headers });
  },
};

async function proof(challenge, request) {
  // Browsers have no cryptography for pages that came over a network in plain text; there everybody can listen anyway.
  if (!crypto.subtle) return `Bearer ${known}`;
  const bytes = (text) => new TextEncoder().encode(text);
  const key = await crypto.subtle.importKey("raw", bytes(known), { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  const hash = new Uint8Array(await crypto.subtle.sign("HMAC", key, bytes(`${challenge} ${request}`)));
  return `${challenge} ${Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}
