// Saves the input of <form data-draft="name"> in this tab until it is accepted or the user signs out. Never saves
// passwords, files, hidden fields, personal details, or forms without the attribute (ballots).
const KEPT = "textarea, select, input:not([type=password], [type=file], [type=hidden], [type=submit])";
const PERSONAL = "[inputmode=tel], [autocomplete=name], [name=name][autocomplete=off], [name=resident]";
const SENT = "draft-sent";
const NOT_TAKEN = "[aria-invalid], .errors[autofocus], .refusal:not([data-done])";

const key = (form) => `draft:${location.pathname}:${form.dataset.draft}`;
const inputs = (form) => [...form.querySelectorAll(KEPT)].filter((input) => input.name && !input.matches(PERSONAL));
const isTick = (input) => input.type === "checkbox" || input.type === "radio";
const valueOf = (input) => (isTick(input) ? [input.value, input.checked] : input.value);
const isChanged = (input) => {
  if (input.options) return [...input.options].some((option) => option.defaultSelected && !option.selected);
  return isTick(input) ? input.checked !== input.defaultChecked : input.value !== input.defaultValue;
};

// The stored values that the form replaces (web/optimistic_lock.py).
const baseOf = (form) => form.querySelector("[name=page-shown]")?.value.split(".")[2];

// The signed-in user and the resident they assist. Empty for a visitor, who may sign in and continue.
const whose = (form) => document.body.dataset.whose + (form.querySelector("[type=hidden][name=resident]")?.value ?? "");

function keep(form) {
  const typed = inputs(form).map((input) => [input.name, valueOf(input), input.defaultValue, isChanged(input)]);
  sessionStorage.setItem(key(form), JSON.stringify({ of: whose(form), base: baseOf(form), typed }));
}

function bringBack(form) {
  const { of, base, typed } = JSON.parse(sessionStorage.getItem(key(form)) ?? "{}");
  if (of && of !== whose(form)) return;
  // A page that came back with errors already holds what was typed.
  if (!typed || form.querySelector("[aria-invalid]")) return;
  const left = inputs(form);
  for (const [name, value, before, changed] of typed) {
    const at = left.findIndex((input) => input.name === name && (!isTick(input) || input.value === value[0]));
    if (at < 0) continue;
    const [input] = left.splice(at, 1);
    if (!changed && base !== baseOf(form)) continue; // it would undo a newer save
    // Replace prefilled text only if the draft was based on it.
    if (isTick(input)) input.checked = value[1];
    else if (!input.value || input.value === before || input.tagName === "SELECT") input.value = value;
  }
}

// Navigating on from a submission means that it succeeded, unless the page shows an error. Going back does not.
function forgetSent() {
  const sent = sessionStorage.getItem(SENT);
  const [arrival] = performance.getEntriesByType("navigation");
  if (!sent) return;
  // Reloading an upload's preview opens the form (upload.js), so the next page decides.
  if (history.state?.afterUpload && document.querySelector("[name=preview-seen]")) return;
  sessionStorage.removeItem(SENT);
  const followed = arrival ? arrival.type === "navigate" : performance.navigation.type === 0; // Safari 14
  if (followed && !document.querySelector(NOT_TAKEN)) sessionStorage.removeItem(sent);
}

try {
  forgetSent();
  for (const form of document.querySelectorAll("form[action$='/sign-out'], form[action$='/account/switch']")) {
    form.addEventListener("submit", () => sessionStorage.clear()); // the next person may use the same tab
  }
  for (const form of document.querySelectorAll("form[data-draft]")) {
    bringBack(form);
    form.addEventListener("unsent", () => sessionStorage.removeItem(SENT));
    form.addEventListener("input", () => keep(form));
    form.addEventListener("reset", () => sessionStorage.removeItem(key(form))); // accepted in place
    form.addEventListener("submit", (event) => {
      if (!event.defaultPrevented && !event.submitter?.formTarget) sessionStorage.setItem(SENT, key(form));
    });
  }
} catch {
  // Storage is full or blocked: the forms work without it.
}
