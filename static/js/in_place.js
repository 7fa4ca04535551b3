// Sends <form data-in-place> without reloading its page (web/page_parts.py). On any other answer, the form is sent as
// usual so that the reader sees why; the server does not count it twice.
const RELOAD = 205;
const DOUBLE_TAP_MS = 1000;
const FINGER_PIXELS = 40;
const sending = new WeakSet();
let firstTap = null;

// The answer can arrive between two taps. The second would then send the emptied form, or press what replaced it.
function ignoreSecondTap(event) {
  if (!event.detail) return; // a key or a script
  const tap = { at: Date.now(), x: event.clientX, y: event.clientY };
  const isSoon = firstTap && tap.at - firstTap.at < DOUBLE_TAP_MS;
  if (isSoon && Math.hypot(tap.x - firstTap.x, tap.y - firstTap.y) < FINGER_PIXELS) {
    event.preventDefault();
    event.stopPropagation();
  } else firstTap = event.target.closest("[data-in-place] [type=submit]") && tap;
}

document.addEventListener("click", ignoreSecondTap, true);
document.addEventListener("input", () => (firstTap = null));

async function send(form) {
  const options = { method: "POST", body: new FormData(form), headers: { "X-Page-Parts": "1" }, redirect: "manual" };
  const response = await fetch(form.action, options);
  const answer = new DOMParser().parseFromString(await response.text(), "text/html");
  return { status: response.status, parts: [...answer.querySelectorAll("template[data-replaces]")] };
}

document.addEventListener("submit", async (event) => {
  const form = event.target;
  if (event.defaultPrevented || !form.matches("[data-in-place]")) return;
  if ([...form.querySelectorAll("[type=file]")].some((input) => input.files.length)) return; // upload.js shows progress
  event.preventDefault();
  if (sending.has(form)) return; // this listener runs before that of once.js
  sending.add(form);
  const { status, parts } = await send(form).catch(() => ({ parts: [] }));
  if (status === RELOAD) {
    form.reset();
    return location.reload();
  }
  sending.delete(form);
  form.dispatchEvent(new Event("unsent", { bubbles: true })); // once.js allows the next submission
  if (!parts.length) {
    delete form.dataset.inPlace;
    return form.querySelector("[type=submit]").click();
  }
  form.reset();
  const news = parts.map((part) => part.content.querySelector("[data-news]")).find(Boolean);
  for (const part of parts) document.querySelector(part.dataset.replaces)?.replaceWith(part.content);
  news.focus();
});
