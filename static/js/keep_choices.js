// Keeps an unfinished ballot in this tab, so that a look at another page does not empty it. Casting (cast_ballot.js)
// and signing out (draft.js) erase it. Booth tablets do not load this script.
const STORE = "ballot";
const LIFE = 30 * 60 * 1000;
const group = document.querySelector("[data-ballot-key]");

const inputs = () => [...group.querySelectorAll("li.choice input")];
const project = (input) => input.closest("li").id;
const property = (input) => (input.type === "checkbox" ? "checked" : "value");

function save() {
  const chosen = inputs()
    .map((input) => [project(input), input[property(input)]])
    .filter(([, value]) => value);
  if (chosen.length)
    sessionStorage.setItem(STORE, JSON.stringify({ key: group.dataset.ballotKey, at: Date.now(), chosen }));
  else sessionStorage.removeItem(STORE);
}

function restore() {
  const { key, at, chosen } = JSON.parse(sessionStorage.getItem(STORE) || "{}");
  const values = new Map(key === group.dataset.ballotKey && Date.now() - at < LIFE ? chosen : []);
  for (const input of inputs()) {
    if (values.has(project(input))) input[property(input)] = values.get(project(input));
  }
}

try {
  if (group) {
    // The answer to a submitted form already shows the choices.
    if (!("submitted" in group.dataset)) restore();
    save();
    group.addEventListener("change", save);
    group.addEventListener("input", save);
  } else {
    sessionStorage.removeItem(STORE);
  }
} catch {
  // Storage is full or forbidden: the ballot works without it.
}
