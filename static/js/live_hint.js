// <p data-hint-for="field id" data-url="…">: shows how the server understands a field while it is typed.
const PAUSE = 400;
const MAX_LENGTH = 400; // keeps the URL within the server's limit

for (const hint of document.querySelectorAll("[data-hint-for]")) {
  const input = document.getElementById(hint.dataset.hintFor);
  let timer = 0;

  const update = async () => {
    const typed = input.value;
    if (!typed.trim() || typed.length > MAX_LENGTH) return hint.replaceChildren();
    const text = await fetch(`${hint.dataset.url}?${new URLSearchParams({ q: typed })}`)
      .then((response) => (response.ok ? response.text() : ""))
      .catch(() => "");
    if (input.value === typed) hint.textContent = text;
  };

  input.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(update, PAUSE);
  });
  update();
}
