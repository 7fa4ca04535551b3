// Sends a pile as soon as it is chosen, one file in each request, and shows what becomes of each page. The server keeps
// the order and knows what has arrived (pile_intake.py). Without this script the form is submitted normally.
import { renew } from "./keep_in_use.js";

const SIDE_BY_SIDE = 2;
const LOOK_MS = 1000;
const ANNOUNCE_MS = 8000; // a screen reader must finish its sentence
const STALLED_MS = 60_000;
const ANSWER_MS = 310_000; // longer than the proxy waits
const section = document.querySelector("#upload");
const words = section.dataset;
const form = section.querySelector("form");
const input = form.elements.files;
const controls = form.querySelector("[data-controls]");
const piles = section.querySelector("[data-piles]");
const announcer = section.querySelector("[data-announced]");
const drafts = document.querySelector("#pile form");
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
const parsePage = (html) => new DOMParser().parseFromString(html, "text/html");
const pause = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));
const warnOnLeaving = (event) => event.preventDefault();
let isEdited = Boolean(document.querySelector(".errors a"));
let current = null; // what is being sent: { files, pile, needed }
let isWatching = false;
let announcedAt = 0;

// Its message is for the clerk.
class Stopped extends Error {}

function createButton(textContent, onclick) {
  return create("button", { type: "button", className: "button quiet", textContent, onclick });
}

function showError(textContent, ...others) {
  const line = create("p", { className: "error", textContent });
  line.setAttribute("role", "alert");
  controls.replaceChildren(line, ...others);
}

function explainFailure({ status, response }) {
  if (status === 429) return words.throttled;
  if (!response?.title) return words.interrupted;
  return response.type.endsWith(":expired_form") ? words.expired : `${response.title} ${response.detail}`;
}

// `upload` has listeners for the sending of the body, which fetch does not report.
function post(url, fields, upload = {}) {
  const body = new FormData();
  for (const field of [["csrf_token", form.elements.csrf_token.value], ...fields]) body.append(...field);
  const request = Object.assign(new XMLHttpRequest(), { responseType: "json" });
  let timer;
  const abortAfter = (milliseconds) => {
    clearTimeout(timer);
    timer = setTimeout(() => request.abort(), milliseconds);
  };
  request.upload.addEventListener("progress", () => abortAfter(STALLED_MS));
  request.upload.addEventListener("load", () => abortAfter(ANSWER_MS));
  Object.assign(request.upload, upload);
  request.open("POST", url);
  request.setRequestHeader("Accept", "application/problem+json");
  request.setRequestHeader("X-Background-Upload", "1");
  abortAfter(STALLED_MS);
  request.send(body);
  return new Promise((resolve, reject) => {
    request.addEventListener("loadend", () => {
      clearTimeout(timer);
      if (request.getResponseHeader("X-Session-Expired")) reject(new Stopped(words.expired));
      // A guest network's sign-in page also answers 200.
      else if (request.status === 204 || (request.status === 200 && request.response)) resolve(request.response);
      else reject(new Stopped(explainFailure(request)));
    });
  });
}

// Returns whether the server answered.
async function showProgress() {
  const sending = current?.pile ?? "";
  const headers = { "X-Background-Upload": "1" };
  const response = await fetch(`${words.progressUrl}?sending=${sending}`, { headers }).catch(() => null);
  const html = response?.status === 200 ? await response.text().catch(() => null) : null;
  if (html === null) return false;
  if (sending !== (current?.pile ?? "")) return showProgress(); // the sending began or ended meanwhile
  renew(piles, parsePage(html).body);
  const summary = piles.querySelector("[data-summary]")?.textContent ?? "";
  const isDue = Date.now() - announcedAt > ANNOUNCE_MS || !isUnderWay();
  if (isDue && summary !== announcer.textContent) [announcer.textContent, announcedAt] = [summary, Date.now()];
  return true;
}

const isUnderWay = () => Boolean(current || piles.querySelector("[data-being-read]"));

async function watch() {
  if (isWatching) return;
  isWatching = true;
  do await pause(LOOK_MS);
  while (((await showProgress()) || current) && isUnderWay());
  isWatching = false;
  if (!controls.children.length) controls.append(createButton(words.show, () => showResult("")));
}

function showResult(pile) {
  if (isEdited) drafts.querySelector("[value=draft]").click();
  else location.assign(pile ? `${words.page}?sent=${pile}` : words.page);
}

// A file that was moved since it was chosen would look like a broken connection at every attempt.
const isReadable = (file) => file.slice(0, 1).arrayBuffer().then(Boolean, () => false);

// Each file leaves when the one before it has left, so that they arrive in order while two are being decoded.
async function sendFiles({ files, pile, needed }, line) {
  const answers = [];
  const awaitOldest = async () => {
    await answers.shift();
    needed.shift();
  };
  for (const [position, index] of [...needed]) {
    if (answers.length === SIDE_BY_SIDE) await awaitOldest();
    const file = files[index];
    const fields = Object.entries({ pile, position, ...((await isReadable(file)) && { file }) });
    const onprogress = ({ loaded, total }) => {
      const values = { "{name}": file.name, "{percent}": `${Math.floor((100 * loaded) / total)}%` };
      line.textContent = words.sending.replace(/{\w+}/g, (key) => values[key]);
    };
    const hasLeft = await new Promise((resolve) => {
      const answer = post(words.sendUrl, fields, { onprogress, onload: () => resolve(true) });
      answers.push(answer);
      answer.then(() => resolve(true)).catch(() => resolve(false));
    });
    if (!hasLeft) break;
  }
  if (answers.length) line.textContent = words.finishing;
  while (answers.length) await awaitOldest();
}

// Signing in replaces the CSRF token. The new one is taken only if the same person has signed in.
async function renewToken() {
  const response = await fetch(words.accountUrl);
  if (!response.ok) throw new Stopped(explainFailure(response));
  const page = parsePage(await response.text());
  if (page.body.dataset.whose !== document.body.dataset.whose) throw new Stopped(words.expired);
  const { value } = page.querySelector("[name=csrf_token]");
  for (const field of document.querySelectorAll("[name$=csrf_token]")) field.value = value;
}

// The page is reloaded after the upload, so typed days are saved first. If they are refused, the page shows why.
async function saveDrafts() {
  const body = new URLSearchParams(new FormData(drafts));
  body.set("button", "draft");
  const headers = { Accept: "text/html", "X-Background-Upload": "1" };
  const response = await fetch(drafts.action, { method: "POST", body, headers });
  if (response.headers.has("X-Session-Expired")) throw new Stopped(words.expired);
  isEdited = response.status !== 204;
}

function offerRetry(job, error) {
  const message = error instanceof Stopped ? error.message : words.interrupted;
  const retry = createButton(words.retry, () => sendPile(job, true));
  const signIn = create("p");
  signIn.append(create("a", { href: words.accountUrl, target: "_blank", rel: "noopener", textContent: words.signIn }));
  showError(message, ...(message === words.expired ? [signIn] : []), retry);
  if (!document.activeElement.closest("#pile")) controls.querySelector("a, button").focus();
}

async function sendPile(job, isRetry) {
  const line = create("p", { className: "hint", textContent: words.starting });
  controls.replaceChildren(line);
  [announcer.textContent, announcedAt] = [words.starting, Date.now()];
  [current, input.disabled] = [job, true];
  window.addEventListener("beforeunload", warnOnLeaving);
  let isFinished = false;
  try {
    if (isRetry) await renewToken();
    if (!job.pile && isEdited) await saveDrafts();
    if (job.pile || !isEdited) {
      const describe = ({ name, size, lastModified: stamp }) => Object.entries({ name, size, stamp });
      if (!job.pile) Object.assign(job, await post(words.beginUrl, job.files.flatMap(describe)));
      document.querySelector("#awaited")?.remove(); // it would go on listing the sheets that are filed
      showProgress();
      watch();
      await sendFiles(job, line);
    }
    isFinished = true;
  } catch (error) {
    offerRetry(job, error);
  }
  window.removeEventListener("beforeunload", warnOnLeaving);
  [current, input.disabled, input.value] = [null, false, ""];
  if (!isFinished) return;
  // A clerk who has begun to type meanwhile is not interrupted.
  if (job.pile && isEdited) controls.replaceChildren(createButton(words.show, () => showResult(job.pile)));
  else showResult(job.pile);
}

drafts?.addEventListener("input", ({ target }) => target.closest(".paper-card") && (isEdited = true));
input.addEventListener("change", () => {
  if (input.files.length > words.most) showError(words.tooMany);
  else if (input.files.length) sendPile({ files: [...input.files] });
});
controls.replaceChildren();
if (isUnderWay()) watch();
