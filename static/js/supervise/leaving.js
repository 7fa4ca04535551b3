// Signing out deletes the cached task pages. Unsent entries remain for their owner, who is warned first because the
// phone may be borrowed.
import { unsent } from "./box.js";
import { COPIES } from "./keeping.js";

const told = document.querySelector("[data-unsent]");
const form = document.querySelector('form[action="/sign-out"]');

form.addEventListener("submit", async (event) => {
  if (form.dataset.sure) return; // confirmed after the warning
  event.preventDefault();
  event.stopPropagation(); // keeps the button enabled
  await globalThis.caches?.delete(COPIES).catch(() => {}); // there is no cache over plain HTTP
  form.dataset.sure = "1";
  if (await unsent().catch(() => false)) told.hidden = false;
  else form.submit();
});
