// Sends a form with photos in the background, so that a lost connection or session leaves the page as it is, with a
// retry. Warns if the files are too large together. Without it the form is submitted normally.
const MAX_MEGABYTES = 30; // leaves room for the text within MAX_REQUEST (web/request_size.py)
const STALLED_MS = 120_000;
const words = document.querySelector("script[data-upload]").dataset;
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
const notice = create("div", { className: "field", tabIndex: -1 });
const isUploadForm = (form) => form?.querySelector("script[data-upload]");
const listFiles = (form) => [...form.querySelectorAll("[type=file]")].flatMap((input) => [...input.files]);
const parsePage = (html) => new DOMParser().parseFromString(html, "text/html");
const markUnsent = (form) => form.dispatchEvent(new Event("unsent", { bubbles: true }));

function showNotice(control, textContent, role = "alert") {
  const line = create("p", { className: role === "alert" ? "error" : "hint", textContent });
  line.setAttribute("role", role);
  notice.textContent = "";
  notice.append(line);
  (control.closest(".field, .buttons, .map-press") ?? control).after(notice);
  return line;
}

function checkSize(form, control) {
  const megabytes = listFiles(form).reduce((sum, file) => sum + file.size, 0) / 2 ** 20;
  if (megabytes <= MAX_MEGABYTES) return true;
  showNotice(control, words.tooLarge.replace("{size}", Math.ceil(megabytes)).replace("{limit}", MAX_MEGABYTES));
  return false;
}

function followRedirect(url) {
  if (url.pathname !== location.pathname || url.search !== location.search) return location.assign(url);
  if (url.hash) history.replaceState(null, "", "?sent"); // or the browser would only scroll
  location.replace(url);
}

// A preview's own back button returns the form with its text and photos; reloading would not.
function returnToForm() {
  const back = document.querySelector("[name=preview-back]");
  if (back) back.click();
  else location.reload();
}

// Shows an answer that has no address of its own: a preview, or the form with its errors. The address stays the form's,
// as `url` may accept only POST. Unlike replacing the body, document.open() drops the old page's listeners and runs the
// new page's scripts. The HTML is this site's own, and the content security policy stays in force.
function showPage(html, url) {
  const page = parsePage(html);
  for (const form of page.querySelectorAll("form[method=post]:not([action])")) form.setAttribute("action", url);
  for (const script of page.querySelectorAll("script[src]")) script.src += `#${Date.now()}`; // a module runs once per URL
  history.replaceState({ ...history.state, beforeUpload: true }, "", words.formPage || location.href);
  history.pushState({ afterUpload: true }, "", location.pathname + location.search);
  document.open();
  window.addEventListener("popstate", (event) => event.state?.beforeUpload && returnToForm());
  document.addEventListener("DOMContentLoaded", () => {
    window.scrollTo(0, 0);
    document.querySelector("[autofocus]")?.focus();
  });
  document.write(`<!doctype html>${page.documentElement.outerHTML}`);
  document.close();
}

function offerRetry(form, button, message = words.interrupted) {
  const retry = create("button", { type: "button", className: "button quiet", textContent: words.retry });
  retry.addEventListener("click", () => (form.requestSubmit ? form.requestSubmit(button) : button.click()));
  markUnsent(form);
  showNotice(button, message).after(retry);
  retry.focus();
}

function offerSignIn(form, button) {
  const link = create("a", { href: words.accountUrl, target: "_blank", rel: "noopener", textContent: words.signIn });
  form.dataset.expired = "1";
  offerRetry(form, button, words.expired);
  notice.firstChild.after(create("p"));
  notice.children[1].append(link);
  link.focus();
}

// Signing in replaces the CSRF token. The new one is taken only if the same person has signed in.
async function sendWithNewToken(form, button, body) {
  const page = parsePage(await (await fetch(words.accountUrl)).text());
  if (page.body.dataset.whose !== document.body.dataset.whose) return offerSignIn(form, button);
  const { value } = page.querySelector("[name=csrf_token]");
  for (const input of form.querySelectorAll("[name$=csrf_token]")) {
    input.value = value;
    body.set(input.name, value);
  }
  delete form.dataset.expired;
  send(form, button, body);
}

function send(form, button, body) {
  const request = new XMLHttpRequest(); // fetch reports no progress
  const line = showNotice(button, "", "status");
  let timer;
  const showProgress = ({ loaded, total }) => {
    line.textContent = words.sending.replace("{percent}", `${total ? Math.floor((10 * loaded) / total) * 10 : 0}%`);
    clearTimeout(timer);
    timer = setTimeout(() => request.abort(), STALLED_MS);
  };
  request.upload.addEventListener("progress", showProgress);
  request.addEventListener("loadend", () => {
    clearTimeout(timer);
    if ([0, 408, 502, 503, 504].includes(request.status)) return offerRetry(form, button);
    if (request.getResponseHeader("X-Session-Expired") && document.body.dataset.whose) return offerSignIn(form, button);
    notice.remove();
    const target = request.getResponseHeader("Location");
    if (target) followRedirect(new URL(target, request.responseURL));
    else showPage(request.responseText, request.responseURL);
  });
  request.open("POST", button.getAttribute("formaction") ?? form.getAttribute("action") ?? location.href);
  request.setRequestHeader("Accept", "text/html");
  request.setRequestHeader("X-Background-Upload", "1");
  form.dataset.attempts = Number(form.dataset.attempts ?? 0) + 1;
  showProgress({});
  request.send(body);
}

for (const type of ["change", "files-changed"]) {
  document.addEventListener(type, ({ target }) => {
    if (target.files && isUploadForm(target.form) && checkSize(target.form, target)) notice.remove();
  });
}

let pressed = null; // older browsers lack event.submitter
document.addEventListener("click", (event) => (pressed = event.target.closest("[type=submit], [type=image]")), true);

// On the window, so that once.js and draft.js have seen the submission.
window.addEventListener("submit", (event) => {
  const [form, button] = [event.target, event.submitter ?? pressed];
  if (event.defaultPrevented || button?.form !== form || button.formTarget) return;
  if (!isUploadForm(form) || !listFiles(form).length) return;
  if (!checkSize(form, button)) {
    event.preventDefault();
    markUnsent(form);
    return notice.focus();
  }
  const body = new FormData(form, button); // older browsers ignore the button
  if (button.type === "image") {
    if (!body.has(button.name ? `${button.name}.x` : "x")) return;
  } else if (button.name && !body.has(button.name)) body.append(button.name, button.value);
  event.preventDefault();
  if (form.dataset.expired) sendWithNewToken(form, button, body).catch(() => offerRetry(form, button));
  else send(form, button, body);
});
