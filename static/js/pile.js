// Sends a pile as soon as it is chosen, a few files at a time: each request stays within the size limit, and what has
// arrived is safe. Without it the form is submitted normally.
const MAX_BYTES = 30 * 2 ** 20; // within MAX_REQUEST (web/request_size.py)
const BATCH_FILES = 6;
const section = document.querySelector("#upload");
const words = section.dataset;
const form = section.querySelector("form");
const input = form.elements.files;
const progress = form.querySelector("[data-progress]");
const drafts = document.querySelector("#pile form");
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
const warnOnLeaving = (event) => event.preventDefault();
let isEdited = Boolean(document.querySelector(".errors a"));

function show(lines, className, ...controls) {
  progress.textContent = "";
  progress.append(...lines.map((textContent) => create("p", { className, textContent })), ...controls);
}

function post(target, body) {
  return fetch(target.action, { method: "POST", body, headers: { Accept: "text/html", "X-Background-Upload": "1" } });
}

// The page is reloaded after the upload, so typed days are saved first. If they are refused, the page shows why.
async function saveDrafts() {
  const body = new URLSearchParams(new FormData(drafts));
  body.set("button", "draft");
  isEdited = (await post(drafts, body)).status !== 204;
  if (isEdited) drafts.querySelector("[value=draft]").click();
}

function takeBatch(files) {
  let bytes = 0;
  return files.slice(0, BATCH_FILES).filter((file) => (bytes += file.size) <= MAX_BYTES);
}

// Returns the reasons for which files were refused.
async function sendBatch(batch) {
  const body = new FormData(form);
  for (const file of batch) body.append(input.name, file);
  const response = await post(form, body);
  if (response.headers.has("X-Session-Expired")) throw new Error("signed out");
  if (response.status === 204) return [];
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  const reasons = [...page.querySelectorAll(".errors li")].map((item) => item.textContent);
  if (!reasons.length) throw new Error(`status ${response.status}`);
  return reasons;
}

async function sendPile(files, failures, all = files.length) {
  input.disabled = true; // which also leaves it out of each batch
  window.addEventListener("beforeunload", warnOnLeaving);
  try {
    while (files.length) {
      show([words.sending.replace("{done}", all - files.length).replace("{all}", all)], "note-box");
      const batch = takeBatch(files);
      failures.push(...(await sendBatch(batch)));
      files.splice(0, batch.length);
    }
    document.querySelector("#awaited")?.remove(); // it still lists the sheets that have just been filed
    show(failures, "error", create("a", { className: "button quiet", href: words.page, textContent: words.show }));
  } catch {
    const retry = create("button", { type: "button", className: "button quiet", textContent: words.retry });
    retry.addEventListener("click", () => sendPile(files, failures, all));
    show([...failures, words.interrupted], "error", retry);
  }
  window.removeEventListener("beforeunload", warnOnLeaving);
  Object.assign(input, { disabled: false, value: "" });
  if (!files.length && !failures.length) location.assign(words.page);
}

drafts?.addEventListener("input", ({ target }) => target.closest(".paper-card") && (isEdited = true));
input.addEventListener("change", async () => {
  const files = [...input.files];
  if (files.length > words.most) return show([words.tooMany], "error");
  if (isEdited) await saveDrafts().catch(() => show([words.interrupted], "error"));
  if (isEdited || !files.length) return void (input.value = "");
  const tooLarge = files.filter((file) => file.size > MAX_BYTES);
  sendPile(
    files.filter((file) => !tooLarge.includes(file)),
    tooLarge.map((file) => `${file.name} ${words.tooLarge}`),
  );
});
show([], "");
