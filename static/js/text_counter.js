// Counts the characters of fields with data-limit as they near it. The server refuses longer text; nothing is cut.
const SHOWN_FROM = 0.8;
const { counter, over } = document.querySelector("script[data-counter]").dataset;
const counters = new WeakMap();

function update(input) {
  const limit = Number(input.dataset.limit);
  const length = [...input.value.trim()].length;
  if (!counters.get(input)?.isConnected) {
    if (length < limit * SHOWN_FROM) return;
    counters.set(input, document.createElement("p"));
    counters.get(input).setAttribute("role", "status");
    (input.closest(".affix") ?? input).after(counters.get(input));
  }
  const line = counters.get(input);
  line.className = length > limit ? "error" : "hint";
  line.textContent = (length > limit ? over : counter)
    .replace("{n}", length)
    .replace("{limit}", limit)
    .replace("{over}", length - limit);
}

document.addEventListener("input", ({ target }) => target.dataset.limit && update(target));
document.querySelectorAll("[data-limit]").forEach(update);
