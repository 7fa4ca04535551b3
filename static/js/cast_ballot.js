// Replaces the review page with the receipt in the history, so that "back" cannot resubmit the ballot. Without it the
// form is submitted normally.
const form = document.querySelector("form[data-cast]");
let pressed = null; // older browsers lack event.submitter
form?.addEventListener("click", (event) => (pressed = event.target.closest("button")));

form?.addEventListener("submit", async (event) => {
  if (pressed?.name) return; // the voter is going back to edit
  event.preventDefault();
  if (form.dataset.casting) return;
  form.dataset.casting = "1";
  try {
    sessionStorage.removeItem("ballot"); // see keep_choices.js
  } catch {
    // storage is blocked, so nothing was saved
  }
  const body = new URLSearchParams(new FormData(form));
  try {
    const answer = await fetch(form.action, { method: "POST", body, credentials: "same-origin" });
    if (answer.redirected) return void location.replace(answer.url);
  } catch {
    // offline: the browser shows its own error
  }
  form.submit(); // shows the server's error; resubmitting gives the same receipt
});
