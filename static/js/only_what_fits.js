// Conditional form sections: data-when="rule=mes form=points" shows a section if any listed answer is selected. Without
// it every section is shown, with a hint on when it applies.
const parts = [...document.querySelectorAll("[data-when]")];
const given = (form, name, value) =>
  [...form.elements].some(
    (field) => field.name === name && field.value === value && (field.type !== "checkbox" || field.checked),
  );

function show() {
  for (const part of parts) {
    const form = part.closest("form");
    const fits = part.dataset.when.split(" ").some((one) => given(form, ...one.split("=")));
    // A field with an error stays visible, so that it can be corrected.
    part.hidden = !fits && !part.querySelector("[aria-invalid]");
  }
}

for (const form of new Set(parts.map((part) => part.closest("form")))) form.addEventListener("change", show);
window.addEventListener("pageshow", show);
show();
