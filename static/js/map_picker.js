// A tap on the map marks a point; choosing a grid instead removes it.
const picker = document.querySelector("[data-map-picker]");
const map = picker.querySelector(".place-map");
const { x, y, grid } = picker.closest("form").elements;
const dot = document.createElementNS(map.namespaceURI, "circle");
dot.setAttribute("class", "map-here");
dot.setAttribute("r", 24);

function mark(left, top) {
  [x.value, y.value] = [left, top];
  picker.querySelector("[role=status]").textContent = x.value ? picker.dataset.marked : picker.dataset.prompt;
  if (!x.value) return dot.remove();
  dot.setAttribute("cx", left);
  dot.setAttribute("cy", top);
  map.append(dot);
}

map.addEventListener("click", (event) => {
  const point = new DOMPoint(event.clientX, event.clientY).matrixTransform(map.getScreenCTM().inverse());
  grid.value = "";
  mark(Math.round(point.x), Math.round(point.y));
});
grid.addEventListener("change", () => mark("", ""));
mark(x.value, y.value);
