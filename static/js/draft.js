// Keeps what is typed into <form data-draft="name"> for this tab until it was taken, or one signs out. Never passwords,
// files, hidden fields or what names a person, nor a form without the attribute (ballots).
const KEPT = "textarea, select, input:not([type=password], [type=file], [type=hidden], [type=submit])";
const PERSONAL = "[inputmode=tel], [autocomplete=name], [name=name][autocomplete=off], [name=resident]";
const SENT = "draft-sent";
const NOT_TAKEN = "[aria-invalid], .errors[autofocus], .refusal:not([data-done])";

const key = (form) => `draft:${location.pathname}:${form.dataset.draft}`;
const inputs = (form) => [...form.querySelectorAll(KEPT)].filter((input) => input.name && !input.matches(PERSONAL));
const isTick = (input) => input.type === "checkbox" || input.type === "radio";
const valueOf = (input) => (isTick(input) ? [input.value, input.checked] : input.value);

// Who is signed in, and whom they help at the counter; empty for a visitor, who may sign in and go on.
const whose = (form) => document.body.dataset.whose + (form.querySelector("[type=hidden][name=resident]")?.value ?? "");

function keep(form) {
  const typed = inputs(form).map((input) => [input.name, valueOf(input), input.defaultValue]);
  sessionStorage.setItem(key(form), JSON.stringify({ of: whose(form), typed }));
}

function bringBack(form) {
  const { of, typed } = JSON.parse(sessionStorage.getItem(key(form)) ?? "{}");
  if (of && of !== whose(form)) return;
  // A page that came back with errors already holds what was typed.
  if (!typed || form.querySelector("[aria-invalid]")) return;
  const left = inputs(form);
  for (const [name, value, before] of typed) {
    const at = left.findIndex((input) => input.name === name && (!isTick(input) || input.value === value[0]));
    if (at < 0) continue;
    const [input] = left.splice(at, 1);
    // A text that the page brings is replaced only when it is the one that was being changed.
    if (isTick(input)) input.checked = value[1];
    else if (!input.value || input.value === before || input.tagName === "SELECT") input.value = value;
  }
}

// A page that follows a sending, not one gone back to after the line broke, means that it arrived, unless it says no.
function forgetSent() {
  const sent = sessionStorage.getItem(SENT);
  const [arrival] = performance.getEntriesByType("navigation");
  if (!sent) return;
  sessionStorage.removeItem(SENT);
  const followed = arrival ? arrival.type === "navigate" : performance.navigation.type === 0; // Safari 14
  if (followed && !document.querySelector(NOT_TAKEN)) sessionStorage.removeItem(sent);
}

try {
  forgetSent();
  for (const form of document.querySelectorAll("form[action$='/sign-out']")) {
    form.addEventListener("submit", () => sessionStorage.clear()); // the next person may use the same tab
  }
  for (const form of document.querySelectorAll("form[data-draft]")) {
    bringBack(form);
    form.addEventListener("input", () => keep(form));
    form.addEventListener("submit", (event) => {
      if (!event.defaultPrevented && !event.submitter?.formTarget) sessionStorage.setItem(SENT, key(form));
    });
  }
} catch {
  // Storage is full or forbidden: the forms work without it.
}
