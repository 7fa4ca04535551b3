// Enables the buttons that tick a fieldset's undoubted choices.
for (const button of document.querySelectorAll("[data-tick-all]")) {
  button.hidden = false;
  button.addEventListener("click", () => {
    for (const box of button.closest("fieldset").querySelectorAll("[data-undoubted]")) box.checked = true;
  });
}
