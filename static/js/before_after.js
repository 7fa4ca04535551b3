// Overlays before and after photos with a slider. Without it they are side by side.
for (const figure of document.querySelectorAll("[data-before-after]")) {
  const slider = figure.querySelector(".ba-slider");
  const range = slider.querySelector("input");
  const show = () => figure.style.setProperty("--shown", `${range.value}%`);
  figure.classList.add("is-sliding");
  slider.hidden = false;
  range.addEventListener("input", show);
  show();
}
