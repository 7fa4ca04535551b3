// A task's form: saved while typing, previewed, then sent now or later. Without browser storage it is an ordinary form.
import "./away.js";
import { entriesOf, put } from "./box.js";
import { dayOf } from "./day.js";
import { isKept, keepCopies } from "./keeping.js";
import { patience } from "./patience.js";
import { pictureOf, shrunk } from "./photos.js";
import { send, takeBack } from "./sending.js";

const TYPED = "textarea, select, input:not([type=hidden], [type=file], [type=submit])";
const LANGUAGE = document.documentElement.lang;
const DAY = { dateStyle: "full", timeZone: "UTC" };
const place = document.querySelector("[data-entry]");
const form = place.querySelector("form");
const saved = form.querySelector("[data-saved]");
const last = document.querySelector("[data-shown]");
const words = JSON.parse(document.querySelector("[data-words]").textContent);
const { owner } = document.body.dataset;
const typed = () =>
  [...new FormData(form)].filter(
    ([name, value]) => typeof value === "string" && !["csrf_token", "once", "ask-first"].includes(name),
  );
const value = (name) => new FormData(form).get(name) ?? "";
let entry;
let timer;
let photosTaken;

// Resume an earlier draft, unless another tab has it open.

const mine = (key) =>
  new Promise((resolve) => {
    const signal = patience(1000); // enough for a reloaded page to release its lock
    const held = () => {
      resolve(true);
      return new Promise(() => {}); // for as long as this page is open
    };
    navigator.locks.request(`supervise-${key}`, { signal }, held).catch(() => resolve(false));
  });

async function begun() {
  const asked = location.hash.slice(1);
  const open = (await entriesOf(owner)).filter(
    (one) => one.to === place.dataset.entry && (one.key === asked || one.state === "draft"),
  );
  open.sort((a, b) => (b.key === asked) - (a.key === asked));
  for (const { key } of open) {
    const again = (await mine(key)) && (await takeBack(owner, key));
    if (again) return again;
  }
  const key = [...crypto.getRandomValues(new Uint8Array(16))]
    .map((byte) => byte.toString(16).padStart(2, "0"))
    .join("");
  await mine(key);
  const { entry: to, title, visit = "null" } = place.dataset;
  const page = location.pathname;
  return { key, owner, to, title, page, visit: JSON.parse(visit), begunAt: Date.now(), state: "draft", photos: {} };
}

function bringBack() {
  const day = form.elements.visited_on;
  if (day && !entry.fields) day.value = dayOf(Date.now()) || day.value; // the page may have been cached earlier
  for (const field of entry.fields ? form.querySelectorAll(TYPED) : []) {
    const given = entry.fields.filter(([name]) => name === field.name).map(([, one]) => one);
    if (field.type === "checkbox") field.checked = given.length > 0;
    else if (field.type === "radio") field.checked = given.length ? given.includes(field.value) : field.checked;
    else field.value = given[0] ?? "";
  }
  for (const name of Object.keys(entry.photos)) drawPhoto(form.elements[name]);
}

async function keep() {
  clearTimeout(timer);
  entry.fields = typed();
  try {
    await put(entry);
    saved.hidden = false;
  } catch {
    tell(null, words.full);
  }
}

// Photos

async function takePhoto(input) {
  const [file] = input.files;
  if (!file) return;
  untell();
  try {
    entry.photos[input.name] = await shrunk(file);
  } catch {
    tell(input, words.picture);
    return;
  }
  await drawPhoto(input);
  await keep();
}

async function drawPhoto(input) {
  const picture = await pictureOf(entry.photos[input.name]);
  const away = document.createElement("button");
  Object.assign(away, { type: "button", className: "button plain", textContent: words.remove });
  const shown = document.createElement("div");
  shown.className = "photo";
  shown.append(picture, away);
  input.value = "";
  input.hidden = true;
  input.after(shown);
  away.addEventListener("click", () => {
    delete entry.photos[input.name];
    shown.remove();
    input.hidden = false;
    input.focus();
    keep();
  });
}

// Validation and preview

const wordsFor = (name) => form.elements[name.replace("photo", "alt")];

function missing() {
  const need = [...form.querySelectorAll("[required]")].find((field) => !value(field.name));
  if (need) return [need, words.empty];
  const bare = Object.keys(entry.photos).find((name) => !wordsFor(name).value.trim());
  if (bare) return [wordsFor(bare), words.alt];
  const { text, visited_on: day } = form.elements;
  if (day && dayOf(Date.now()) && day.value > dayOf(Date.now())) return [day, words.future];
  const { seen } = counted();
  if (day && !seen && !text.value.trim()) return [text, words.nothing];
  if (value("passed") === "no" && !text.value.trim()) return [text, words.reason];
  return null;
}

function tell(field, said) {
  untell();
  const error = document.createElement("p");
  Object.assign(error, { className: "error", textContent: said, id: "phone-error" });
  error.setAttribute("role", "alert");
  if (!field) return form.prepend(error);
  (field.closest("ul") ?? field).before(error);
  field.setAttribute("aria-invalid", "true");
  field.setAttribute("aria-errormessage", "phone-error");
  field.focus();
}

function untell() {
  document.getElementById("phone-error")?.remove();
  for (const field of form.querySelectorAll("[aria-errormessage]")) {
    field.removeAttribute("aria-invalid");
    field.removeAttribute("aria-errormessage");
  }
}

function counted() {
  const ticked = [...form.querySelectorAll("[type=radio]:checked")].map((one) => one.value);
  return {
    seen: ticked.filter((one) => one !== "unseen").length,
    wrong: ticked.filter((one) => one === "no").length,
    photos: Object.keys(entry.photos).length,
    reason: form.elements.text.value.trim(),
  };
}

// Builds the messages for the public log. The server compares them with its own.
function sentences() {
  const { sentence, when } = place.dataset;
  if (when && value(when.split("=")[0]) !== when.split("=")[1]) return [];
  const facts = counted();
  return [sentence.replace(/\{(\w+)\}/g, (whole, name) => facts[name] ?? whole)];
}

async function show(read) {
  last.querySelector("[data-sentences]").replaceChildren(...read.map((line) => element("p", line)));
  last.querySelector("[data-answers]").replaceChildren(...answers());
  const pictures = Object.entries(entry.photos).map(([name, photo]) => figure(photo, wordsFor(name).value));
  last.querySelector("[data-pictures]").replaceChildren(...(await Promise.all(pictures)));
  entry.read = read;
  turn(true);
  last.querySelector("h2").focus();
}

function answers() {
  const alone = [...form.querySelectorAll("[type=checkbox]:checked")].map((one) => [one.nextElementSibling, "✓"]);
  const lines = [...form.querySelectorAll(".field")]
    .filter((field) => field.querySelector("legend, .label"))
    .map((field) => {
      const ticked = field.querySelector("[type=radio]:checked");
      const own = field.querySelector("textarea, input:not([type=radio], [type=file], [name^=alt])");
      const said = own?.type === "date" ? own.valueAsDate?.toLocaleDateString(LANGUAGE, DAY) : own?.value;
      return [field.querySelector("legend, .label"), ticked?.closest("label").textContent ?? said];
    });
  return [...lines, ...alone]
    .filter(([, said]) => said?.trim())
    .map(([label, said]) => {
      const line = document.createElement("div");
      line.append(element("dt", label.firstChild.textContent), element("dd", said.trim()));
      return line;
    });
}

async function figure(photo, alt) {
  const made = document.createElement("figure");
  made.className = "photo";
  made.append(await pictureOf(photo, alt), element("figcaption", alt));
  return made;
}

const element = (tag, text) => Object.assign(document.createElement(tag), { textContent: text });

function turn(shown) {
  last.hidden = !shown;
  place.hidden = shown;
}

// The task list sends finished entries and shows the result. This page sends only those that could not be stored.

async function finish(button) {
  button.disabled = true;
  Object.assign(entry, { state: "ready", writtenAt: Date.now() });
  const stored = await put(entry).then(
    () => true,
    () => false,
  );
  navigator.serviceWorker?.ready.then((worker) => worker.sync?.register("supervise")).catch(() => {});
  if (stored && (navigator.onLine || (await isKept("/supervise")))) return location.replace("/supervise");
  const after = stored ? null : await send(entry).catch(() => null);
  if (after?.state === "sent") return location.replace(after.url);
  button.disabled = false;
  turn(false);
  tell(null, after?.said ?? (stored ? words.later : words.full));
}

async function start() {
  try {
    entry = await begun();
    bringBack();
    return true;
  } catch {
    return false; // storage is unavailable
  }
}

// Listen immediately, so that input during start-up is not lost.
const ready = start();
form.addEventListener("input", () => {
  saved.hidden = true;
  clearTimeout(timer);
  timer = setTimeout(() => ready.then((kept) => kept && keep()), 300);
});
for (const input of form.querySelectorAll("[type=file]")) {
  input.addEventListener("change", () => {
    photosTaken = Promise.allSettled([photosTaken, ready.then((kept) => kept && takePhoto(input))]);
  });
}
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  event.stopPropagation();
  if (!(await ready)) return form.submit(); // an ordinary submission
  await photosTaken; // so the preview matches what is sent
  const wrong = missing();
  if (wrong) return tell(...wrong);
  untell();
  await keep();
  await show(sentences());
});
last.querySelector("[data-send]").addEventListener("click", (event) => finish(event.currentTarget));
last.querySelector("[data-back]").addEventListener("click", () => turn(false));
window.addEventListener("pagehide", () => entry?.state === "draft" && entry.fields && keep());

if (await ready) {
  navigator.storage?.persist?.();
  keepCopies().catch(() => {}); // offline: keep the cached pages
}
