// Sends <form data-in-place> without reloading its page (web/page_parts.py). On any other answer, the form is sent as
// usual so that the reader sees why; the server does not count it twice.
const RELOAD = 205;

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
  const { status, parts } = await send(form).catch(() => ({ parts: [] }));
  form.dispatchEvent(new Event("unsent", { bubbles: true })); // once.js allows the next submission
  if (!parts.length && status !== RELOAD) {
    delete form.dataset.inPlace;
    return form.querySelector("[type=submit]").click();
  }
  form.reset();
  if (status === RELOAD) return location.reload();
  const news = parts.map((part) => part.content.querySelector("[data-news]")).find(Boolean);
  for (const part of parts) document.querySelector(part.dataset.replaces)?.replaceWith(part.content);
  news.focus();
});
