// Sends ready entries, oldest first, from one page or worker at a time. The server deduplicates them by key. Rejects
// when offline, leaving the entries queued.
import { entriesOf, put } from "./box.js";
import { keepTime } from "./day.js";
import { patience } from "./patience.js";

const PATIENCE = 120_000;

// `now` is an entry to send first, even if it could not be stored. Returns its outcome.
export const send = (now) => navigator.locks.request("supervise-sending", () => sendAll(now));

// Reopens a queued entry for editing. Returns nothing if it may already have arrived.
export const takeBack = (owner, key) =>
  navigator.locks.request("supervise-sending", async () => {
    const one = (await entriesOf(owner)).find((entry) => entry.key === key);
    return one && !one.tried && one.state !== "sent" ? put({ ...one, state: "draft" }) : null;
  });

async function sendAll(now) {
  const who = await fetch("/supervise/session", { redirect: "manual", cache: "no-store" });
  if (who.status >= 500) throw new Error(String(who.status));
  if (!who.ok) return { ...now, signedOut: true }; // redirected to sign-in
  const { owner, token, now: theirs } = await who.json();
  keepTime(Date.parse(theirs));
  if (now && now.owner !== owner) return { ...now, signedOut: true };
  const after = now && (await sendOne(now, token));
  for (const entry of await entriesOf(owner)) {
    if (entry.state === "ready") await sendOne(entry, token);
  }
  return after ?? { owner };
}

async function sendOne(entry, token) {
  // From now on it may have arrived unacknowledged, so it can be resent but not edited.
  const tried = await kept({ ...entry, tried: true });
  const answer = await fetch(entry.to, {
    method: "POST",
    body: bodyOf(entry, token),
    redirect: "manual",
    headers: { Accept: "application/problem+json" },
    signal: patience(PATIENCE),
  });
  if (answer.status >= 500) throw new Error(String(answer.status));
  const said = await answer.json(); // a non-JSON response is not the application's
  if (said.url) {
    const { key, owner, title, begunAt } = entry;
    return kept({ key, owner, title, begunAt, state: "sent", url: said.url });
  }
  if (said.read) return kept({ ...tried, tried: false, state: "changed", read: said.read });
  return kept({ ...tried, tried: false, state: "refused", said: `${said.title}${said.detail}` });
}

const kept = (entry) => put(entry).catch(() => entry);

function bodyOf(entry, token) {
  const body = new FormData();
  for (const [name, value] of entry.fields) body.append(name, value);
  for (const [name, photo] of Object.entries(entry.photos)) body.append(name, photo, "photo.jpg");
  for (const sentence of entry.read) body.append("read", sentence);
  body.append("key", entry.key);
  body.append("written_at", String(Math.round(entry.writtenAt / 1000)));
  body.append("csrf_token", token);
  return body;
}
