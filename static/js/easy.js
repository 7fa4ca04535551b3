// Large print (长辈版): shows one thing at a time. Without it everything is shown.
const content = document.querySelector("[data-easy]");
const KEPT_OPEN = ".action, .done, .errors, .receipt, .note-box";

// Go back in the history if the previous page was on this site.
const back = document.querySelector("[data-back]");
if (back && history.length > 1 && document.referrer.startsWith(`${location.origin}/`)) {
  back.addEventListener("click", (event) => {
    event.preventDefault();
    history.back();
  });
}

const headingOf = (part) => [...part.children].find((child) => ["H2", "H3"].includes(child.tagName));

// Collapses a section under its heading.
function fold(section) {
  const heading = headingOf(section);
  const rest = document.createElement("details");
  const summary = document.createElement("summary");
  rest.className = "easy-more";
  rest.id = section.id;
  section.removeAttribute("id");
  section.before(rest);
  summary.append(heading);
  rest.append(summary, section);
  rest.open = Boolean(rest.querySelector("[role=alert], :target")) || `#${rest.id}` === location.hash;
}

// The first section and user-written text are the main content, so they stay open.
const parts = [...content.children].filter(
  (part) => part.tagName === "SECTION" && !part.matches(KEPT_OPEN) && headingOf(part),
);
parts.filter((part, n) => n > 0 && !part.querySelector(".prose")).forEach(fold);
window.addEventListener("beforeprint", () => {
  for (const folded of content.querySelectorAll(".easy-more")) folded.open = true;
});

// Shows a list of options one at a time.
function page(list) {
  const items = [...list.children];
  if (items.length < 2) return;
  const pager = document.createElement("div");
  const where = document.createElement("p");
  where.setAttribute("role", "status");
  pager.className = "easy-pager";
  const step = (word, by) => {
    const made = document.createElement("button");
    made.type = "button";
    made.className = "button";
    made.textContent = word;
    made.addEventListener("click", () => {
      show(at + by);
      where.scrollIntoView();
      if (made.disabled) items[at].querySelector("input").focus({ preventScroll: true });
    });
    return made;
  };
  const before = step(content.dataset.before, -1);
  const next = step(content.dataset.next, 1);
  // Until the last project, the button that ends the ballot says that it skips the rest.
  const finish = list.closest("form").querySelector(".button.act");
  const finishLabel = finish.textContent;
  let at = 0;
  function show(n) {
    at = Math.min(Math.max(n, 0), items.length - 1);
    items.forEach((item, i) => item.toggleAttribute("data-now", i === at));
    before.disabled = at === 0;
    next.disabled = at === items.length - 1;
    next.classList.toggle("act", !next.disabled);
    finish.classList.toggle("act", next.disabled);
    finish.classList.toggle("plain", !next.disabled);
    finish.textContent = next.disabled ? finishLabel : content.dataset.skip.replace("{n}", items.length - at - 1);
    where.textContent = content.dataset.of.replace("{n}", at + 1).replace("{all}", items.length);
  }
  pager.append(before, next);
  show(0); // first, so a failure leaves the full list
  list.classList.add("easy-one");
  list.parentElement.querySelector("legend").classList.add("hidden"); // `where` has the number of projects
  list.before(where);
  list.after(pager);
}

const choices = document.querySelector("[data-choosing] > ul.choices");
if (choices) page(choices);
