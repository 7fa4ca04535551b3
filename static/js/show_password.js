// Enables the "show password" checkbox below a password field.
for (const box of document.querySelectorAll("[data-show-password]")) {
  const field = document.getElementById(box.dataset.showPassword);
  const tick = box.querySelector("input");
  if (!field || !tick) continue;
  box.hidden = false;
  tick.addEventListener("change", () => {
    field.type = tick.checked ? "text" : "password";
  });
  field.form.addEventListener("submit", () => {
    field.type = "password";
  }); // so that browsers offer to save it
}
