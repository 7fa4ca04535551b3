// Caches the user's task pages, styles and scripts for offline use.
export const COPIES = "supervise";
const LIST = "/supervise";
const PARTS = "link[rel=stylesheet], link[rel=icon], link[rel=modulepreload], script[src]";

export const isKept = async (address) => Boolean(await globalThis.caches?.match(address, { ignoreVary: true }));

// Caches the list and the tasks marked for offline use, and evicts everything else.
export async function keepCopies() {
  if (!navigator.serviceWorker || !navigator.onLine) return;
  await navigator.serviceWorker.register(`${LIST}/worker.js`, { scope: LIST, type: "module" });
  const copies = await caches.open(COPIES);
  const list = await copy(copies, LIST);
  if (!list) return;
  const tasks = [...new Set(addresses(list, "a[data-keep]"))];
  const parts = new Set(addresses(list, PARTS));
  for (const task of tasks) {
    const page = await copy(copies, task);
    if (page) for (const part of addresses(page, PARTS)) parts.add(part);
  }
  for (const part of parts) if (!part.includes("?v=") || !(await copies.match(part))) await copies.add(part);
  const wanted = new Set([new URL(LIST, location.href).href, ...tasks, ...parts]);
  for (const { url } of await copies.keys()) if (!wanted.has(url)) await copies.delete(url);
}

async function copy(copies, address) {
  const answer = await fetch(address, { redirect: "manual" });
  if (!answer.ok) return null;
  await copies.put(address, answer.clone());
  return new DOMParser().parseFromString(await answer.text(), "text/html");
}

const addresses = (page, which) =>
  [...page.querySelectorAll(which)].map(
    (one) => new URL(one.getAttribute("href") ?? one.getAttribute("src"), location.origin).href,
  );
