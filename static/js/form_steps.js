// 长辈版: shows one [data-step] of a form at a time, and the answers on the last. Without it the form is one page.
const steps = [...document.querySelectorAll("[data-step]")];
const last = steps[steps.length - 1];
const form = last.closest("form");
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
const count = create("p", { className: "soft", tabIndex: -1 });
const error = create("p", { className: "error" });
const next = create("button", { type: "button", className: "button act", textContent: last.dataset.nextLabel });
const back = create("button", { type: "button", className: "button quiet", textContent: last.dataset.backLabel });
const buttons = create("div", { className: "buttons" });
let current = 0;

function listAnswers() {
  const list = last.querySelector("[data-answers]");
  list.textContent = "";
  list.hidden = false;
  for (const step of steps.slice(0, -1)) {
    const input = step.querySelector(".input");
    const answer = input?.files ? input.files.length + step.querySelectorAll(":checked").length : input?.value;
    if (!answer) continue;
    list.append(create("dt", { textContent: input.labels[0].firstChild.data }), create("dd", { textContent: answer }));
  }
}

function show(index) {
  current = index;
  steps.forEach((step, n) => (step.hidden = n !== index));
  count.textContent = last.dataset.count.replace("{n}", index + 1).replace("{all}", steps.length);
  error.remove();
  back.hidden = index === 0;
  next.hidden = steps[index] === last;
  if (next.hidden) listAnswers();
}

// Each step is a history entry, so that the phone's back button goes to the previous question.
function go(index) {
  history.pushState({ ...history.state, step: index }, "");
  show(index);
  count.focus();
}

function advance() {
  const input = steps[current].querySelector(".input");
  if (!input || input.value.trim() || input.labels[0].querySelector(".optional")) return go(current + 1);
  error.textContent = last.dataset.missing;
  input.before(error);
  input.focus();
}

error.setAttribute("role", "alert");
next.addEventListener("click", advance);
back.addEventListener("click", () => go(current - 1));
window.addEventListener("popstate", (event) => event.state?.step >= 0 && show(event.state.step));
form.addEventListener("keydown", (event) => {
  if (event.key !== "Enter" || event.isComposing || next.hidden || !event.target.matches("input:not([type=file])"))
    return;
  event.preventDefault(); // it would submit the unfinished form
  advance();
});
for (const link of document.querySelectorAll(".errors a[href^='#']")) {
  link.addEventListener("click", () =>
    show(
      Math.max(
        0,
        steps.findIndex((step) => step.querySelector(link.hash)),
      ),
    ),
  );
}

buttons.append(next, back);
form.prepend(count);
form.append(buttons);
document.body.classList.add("stepping");
show(
  Math.max(
    0,
    steps.findIndex((step) => step.querySelector(".wrong")),
  ),
);
history.replaceState({ ...history.state, step: current }, "");
