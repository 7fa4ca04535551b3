// The outbox: keeps unsent entries and photos in IndexedDB until the server confirms them. Each entry is shown only to
// its owner, because phones are shared.
// entry: {key, owner, to, page, title, fields: [[name, value]…], photos: {name: Blob}, state, read, writtenAt, …}
// state: draft → ready → sent, or back to refused or changed (`said` or `read` has the reason).
const news = "BroadcastChannel" in self ? new BroadcastChannel("supervise") : null; // else on the next load
let opened;

function open() {
  opened ??= new Promise((resolve, reject) => {
    const asked = indexedDB.open("supervise", 1);
    asked.onupgradeneeded = () => asked.result.createObjectStore("entries", { keyPath: "key" });
    asked.onsuccess = () => resolve(asked.result);
    asked.onerror = () => reject(asked.error);
  });
  return opened;
}

async function run(mode, what) {
  const box = await open();
  return new Promise((resolve, reject) => {
    const doing = box.transaction("entries", mode, { durability: "strict" });
    const asked = what(doing.objectStore("entries"));
    if (mode === "readwrite") doing.commit?.(); // at once: the page may be closing
    doing.oncomplete = () => resolve(asked.result);
    doing.onabort = () => reject(doing.error ?? asked.error);
  });
}

const everything = () => run("readonly", (kept) => kept.getAll());

export async function entriesOf(owner) {
  const own = (await everything()).filter((one) => one.owner === owner);
  return own.sort((a, b) => a.begunAt - b.begunAt);
}

// Rejects if storage is full; the caller reports it.
export async function put(entry) {
  await run("readwrite", (kept) => kept.put(entry));
  news?.postMessage(entry.key);
  return entry;
}

export async function remove(key) {
  await run("readwrite", (kept) => kept.delete(key));
  news?.postMessage(key);
}

export const unsent = async () => (await everything()).some((one) => one.state !== "sent");

// Another tab, or the worker, changed something.
export const onNews = (then) => news?.addEventListener("message", then);
