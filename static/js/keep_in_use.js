// Updates part of a page while preserving focus, input, expanded sections and selections. Forms, checkboxes and keyed
// parts are matched by id, so that a tick or click never moves to another person's row.
import { Idiomorph } from "../vendor/idiomorph-0.8.0.js";

const TYPED = "input:not([type=hidden]), textarea, select";
const SAID_BY_SCRIPT = "[data-away], [data-said]";
const isTick = (field) => field.type === "checkbox" || field.type === "radio";

function changed(field) {
  if (field.tagName === "SELECT") return false; // updated, then its selection is restored
  return isTick(field) ? field.checked !== field.defaultChecked : field.value !== field.defaultValue;
}

const isText = (field) => field.matches("textarea, input") && field.type !== "hidden" && !isTick(field);
const inUse = (field) => isText(field) && (field === document.activeElement || changed(field));
const holdsText = (node) =>
  node.nodeType === Node.ELEMENT_NODE && (inUse(node) || [...node.querySelectorAll("textarea, input")].some(inUse));

// Identifies forms without an id by their action, then by their order.
function name(part) {
  for (const role of ["live", "away", "said"]) {
    const one = part.querySelector(`[data-${role}]:not([id])`);
    if (one) one.id = `watch-${role}`;
  }
  for (const keyed of part.querySelectorAll("[data-key]:not([id])")) keyed.id = `key-${keyed.dataset.key}`;
  const met = new Map();
  for (const form of part.querySelectorAll("form:not([id])")) {
    const does = form.getAttribute("action") ?? "";
    const nth = (met.get(does) ?? 0) + 1;
    met.set(does, nth);
    form.id = `form-${does}-${nth}`;
  }
}

// A form that just appeared, or a `data-steady` one that moved, is dimmed and ignores clicks for this long, as the user
// was aiming at something else.
const AIMING = 600;
const NUDGE = 8; // pixels
const holds = new WeakMap();

function hold(form) {
  form.dataset.new = "";
  clearTimeout(holds.get(form));
  const timer = setTimeout(() => delete form.dataset.new, AIMING);
  holds.set(form, timer);
}

export function holdMoved(update) {
  const places = [...document.querySelectorAll("form[data-steady]")].map((form) => [
    form,
    form.getBoundingClientRect(),
  ]);
  update();
  for (const [form, before] of places) {
    const { left, top } = form.getBoundingClientRect();
    if (Math.hypot(left - before.left, top - before.top) > NUDGE) hold(form);
  }
}

const callbacks = {
  beforeNodeMorphed: (old) =>
    !(
      old.nodeType === Node.ELEMENT_NODE &&
      (old.matches(SAID_BY_SCRIPT) || (old.tagName === "SELECT" && old === document.activeElement))
    ),
  beforeNodeRemoved: (old) => !holdsText(old),
  beforeAttributeUpdated(attribute, element) {
    if (attribute === "open" || attribute === "data-new" || attribute === "data-sent" || attribute === "aria-disabled")
      return false;
    if (!element.matches(TYPED)) return true;
    if (attribute === "checked") return !changed(element);
    return !(attribute === "value" && inUse(element));
  },
};

// Unsaved text keeps the version that it was based on, so that sending it cannot silently undo a newer save.
function keepVersions(old, fresh) {
  for (const box of [...old.querySelectorAll("form textarea[id]")].filter(changed)) {
    const twin = fresh.querySelector(`#${CSS.escape(box.id)}`);
    const [before, after] = [box, twin].map((one) => one?.closest("form")?.querySelector("[name=page-shown]"));
    if (before && after && twin.defaultValue !== box.value) after.value = before.value;
  }
}

export function renew(old, fresh) {
  name(old);
  name(fresh);
  keepVersions(old, fresh);
  const chosen = [...old.querySelectorAll("select")].map((list) => [list, list.value]);
  const written = [...old.querySelectorAll("textarea")].filter(changed).map((box) => [box, box.defaultValue]);
  const known = new Set([...old.querySelectorAll("form")].map((form) => form.id));
  Idiomorph.morph(old, [...fresh.childNodes], { morphStyle: "innerHTML", callbacks });
  for (const form of old.querySelectorAll("form")) if (!known.has(form.id)) hold(form);
  for (const [box, before] of written) box.defaultValue = before; // text returned with an error is still unsaved
  for (const [list, value] of chosen) {
    if (list.value === value) continue;
    list.value = value; // clears the selection if the option is gone
  }
}
