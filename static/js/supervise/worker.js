// Network-first service worker for /supervise and its assets. `keeping.js` fills the cache, which is deleted when the
// user signs out or their session has expired.
import { COPIES } from "./keeping.js";
import { send } from "./sending.js";

const PATIENCE = 4000;
let awaySince = 0;

self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));
self.addEventListener("sync", (event) => event.waitUntil(send()));
self.addEventListener("fetch", (event) => {
  const { request } = event;
  const { pathname } = new URL(request.url);
  if (request.method !== "GET") return;
  if (request.mode === "navigate") event.respondWith(page(request));
  else if (pathname.startsWith("/static/") || pathname.endsWith(".js")) event.respondWith(part(request));
});

const copyOf = async (address) => (await caches.open(COPIES)).match(address, { ignoreVary: true });

async function asked(request, copy) {
  const answer = fetch(request);
  if (!copy) return answer;
  const late = new Promise((_, reject) => setTimeout(() => reject(new Error("late")), PATIENCE));
  return Promise.race([answer, late]);
}

async function page(request) {
  const { pathname } = new URL(request.url);
  const copy = await copyOf(pathname);
  try {
    const answer = await asked(request, copy);
    if (copy && answer.status >= 500) throw new Error(String(answer.status));
    if (answer.type === "opaqueredirect") await caches.delete(COPIES); // to the sign-in page
    return answer;
  } catch (reason) {
    awaySince = Date.now();
    const instead = copy ?? (await copyOf("/supervise"));
    if (!instead) throw reason;
    return instead;
  }
}

// Versioned files come from the cache. Others are fetched, unless the page itself came from the cache.
async function part(request) {
  const copy = await copyOf(request.url);
  const settled = request.url.includes("?v=") || Date.now() - awaySince < 2 * PATIENCE;
  if (copy && settled) return copy;
  try {
    return await asked(request, copy);
  } catch (reason) {
    if (copy) return copy;
    throw reason;
  }
}
