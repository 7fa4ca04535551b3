// The task list: shows queued entries and the connection status, and caches pages for offline use.
import { away } from "./away.js";
import { entriesOf, onNews, put, remove } from "./box.js";
import { dayOf } from "./day.js";
import { isKept, keepCopies } from "./keeping.js";
import { send } from "./sending.js";

const { owner } = document.body.dataset;
const place = document.querySelector("[data-waiting]");
const line = document.querySelector("[data-line]").content;
const words = JSON.parse(document.querySelector("[data-words]").textContent);
let signedOut = false;
let sending = false;

async function draw() {
  const own = await entriesOf(owner);
  place.hidden = !own.length;
  place.querySelector("[data-risk]").hidden = own.every((one) => one.state === "sent");
  place.querySelector("ol").replaceChildren(...own.map(drawn));
}

function drawn(entry) {
  const item = line.cloneNode(true).firstElementChild;
  const state = entry.state === "ready" ? (sending ? "sending" : signedOut ? "signed_out" : "ready") : entry.state;
  item.dataset.state = state;
  item.querySelector("[data-title]").textContent = entry.title;
  item.querySelector("[data-state-word]").textContent = words[state];
  const said = entry.state === "changed" ? entry.read : [entry.said ?? ""];
  item.querySelector("[data-said]").textContent = said.join("\n");
  item.querySelector("[data-said]").hidden = !said.join("");
  item.querySelector("[data-acts]").append(...acts(entry));
  return item;
}

function acts(entry) {
  const { state, tried } = entry;
  const open = state === "sent" ? link(words.see, entry.url) : link(words.open, `${entry.page}#${entry.key}`);
  const found = [];
  if (state === "changed") found.push(button(words.agree, () => put({ ...entry, state: "ready" }).then(deliver)));
  if (state === "ready" && signedOut) found.push(link(words.sign_in, "/sign-in?next=/supervise"));
  if (!tried) found.push(open);
  if (state === "refused" && entry.visit) found.push(button(words.as_visit, () => asVisit(entry)));
  if (state !== "ready")
    found.push(button(state === "sent" ? words.hide : words.remove, (pressed) => drop(entry, pressed)));
  return found;
}

const link = (text, href) => Object.assign(document.createElement("a"), { textContent: text, href });

function button(text, then) {
  const made = Object.assign(document.createElement("button"), {
    type: "button",
    className: "button plain",
    textContent: text,
  });
  made.addEventListener("click", () => then(made));
  return made;
}

// Discarding an unsent entry takes a second press.
async function drop(entry, pressed) {
  if (entry.state !== "sent" && !pressed.dataset.sure) {
    pressed.dataset.sure = "1";
    pressed.textContent = words.sure;
    return;
  }
  await remove(entry.key);
  await draw();
}

// Someone else has inspected the milestone, so save the observations as a visit instead.
async function asVisit(entry) {
  const said = new Map(entry.fields);
  const photos = entry.photos.photo ? { photo1: entry.photos.photo } : {};
  const fields = [
    ["text", said.get("text") ?? ""],
    ["alt1", said.get("alt") ?? ""],
    ["visited_on", dayOf(entry.writtenAt)],
  ];
  const { to, page, title } = entry.visit;
  const { visit, said: why, read, ...kept } = entry;
  await put({ ...kept, to, page, title, fields, photos, state: "draft" });
  location.assign(`${page}#${entry.key}`);
}

async function deliver() {
  sending = true;
  await draw();
  try {
    const told = await send();
    signedOut = told.signedOut || told.owner !== owner;
    away(false);
  } catch {
    away(true);
  }
  sending = false;
  await draw();
}

try {
  onNews(draw);
  window.addEventListener("online", deliver);
  document.addEventListener("visibilitychange", () => document.hidden || deliver());
  await deliver();
  await keepCopies().catch(() => {}); // offline: keep the cached pages
  const kept = await isKept(location.pathname);
  for (const one of document.querySelectorAll("[data-copied]")) one.hidden = !kept;
} catch {
  // Storage is unavailable: tasks open as ordinary pages.
}
