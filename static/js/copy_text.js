// <button data-copies="id" data-done="…" hidden>: copies a field's text, if the browser allows it.
for (const button of document.querySelectorAll("[data-copies]")) {
  const field = document.getElementById(button.dataset.copies);
  button.hidden = false;
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(field.value);
    } catch {
      field.select(); // http, or an older browser
      if (!document.execCommand("copy")) return;
    }
    button.textContent = button.dataset.done;
  });
}
