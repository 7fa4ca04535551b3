// Shows similar proposals and typical costs while typing. Requests are debounced, and the latest wins. Without it a
// button and the review step show the same.
const PAUSE = 600;
const LONGEST = 400;
const form = document.querySelector("[data-similar]")?.closest("form");

function typed(name) {
  return String(new FormData(form).get(name) ?? "")
    .trim()
    .slice(0, LONGEST);
}

function watch(box, address, names, question) {
  let timer = 0;
  let waiting = null;
  let asked = "";

  async function ask() {
    const said = `${new URLSearchParams(question())}`;
    if (names.map(typed).join("").length < 2 || said === asked) return;
    waiting?.abort();
    waiting = new AbortController();
    try {
      const answer = await fetch(`${address}?${said}`, { signal: waiting.signal, redirect: "manual" });
      if (!answer.ok) return; // including a redirect to sign-in
      asked = said;
      const html = await answer.text();
      if (html.trim() !== box.innerHTML.trim()) box.innerHTML = html;
    } catch {
      // offline, or superseded by a newer request
    }
  }

  form.addEventListener("input", (event) => {
    if (!names.includes(event.target.name)) return;
    clearTimeout(timer);
    timer = setTimeout(ask, PAUSE);
  });
  ask();
}

if (form) {
  const similar = form.querySelector("[data-similar]");
  watch(similar, similar.dataset.similar, ["title", "problem"], () => ({
    q: typed("title"),
    problem: typed("problem"),
    but: similar.dataset.but,
  }));
  const prices = form.querySelector("[data-prices]");
  const names = ["title", "wish", "kind"];
  if (prices) watch(prices, prices.dataset.prices, names, () => Object.fromEntries(names.map((n) => [n, typed(n)])));
}
