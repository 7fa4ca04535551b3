// Seconds a proposal without reloading its page. On any other answer, the form is sent as usual so that the reader sees
// why; the server does not count it twice.
const form = document.querySelector('.outcome form[action$="/second"]');

async function fetchOutcome() {
  const response = await fetch(form.action, {
    method: "POST",
    body: new URLSearchParams(new FormData(form)),
    headers: { "X-Page-Part": "outcome" },
    cache: "no-store", // the part must never stand in for the page at the same address
  });
  const answer = new DOMParser().parseFromString(await response.text(), "text/html");
  return answer.querySelector("[data-seconded]")?.closest(".outcome");
}

form?.addEventListener("submit", async (event) => {
  event.preventDefault();
  if (form.dataset.sent) return; // set by once.js after the first tap
  const outcome = await fetchOutcome().catch(() => null);
  if (!outcome) return HTMLFormElement.prototype.submit.call(form);
  form.closest(".outcome").replaceWith(outcome);
  outcome.querySelector("[data-seconded]").focus();
});
