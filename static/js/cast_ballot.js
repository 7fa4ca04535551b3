// Casting leaves no page behind that "back" would send again: the receipt takes the place of the page of review.
// Without this the form is simply sent.
const form = document.querySelector("form[data-cast]");
let pressed = null; // older browsers do not say it with the event
form?.addEventListener("click", (event) => (pressed = event.target.closest("button")));

form?.addEventListener("submit", async (event) => {
  if (pressed?.name) return; // back to change something
  event.preventDefault();
  if (form.dataset.casting) return;
  form.dataset.casting = "1";
  try {
    sessionStorage.removeItem("ballot"); // see keep_choices.js
  } catch {
    // storage is forbidden, so nothing was kept
  }
  const body = new URLSearchParams(new FormData(form));
  try {
    const answer = await fetch(form.action, { method: "POST", body, credentials: "same-origin" });
    if (answer.redirected) return void location.replace(answer.url);
  } catch {
    // no connection: the browser says so itself
  }
  form.submit(); // refused, and the page says why; cast twice from here, a ballot has one receipt
});
