// Shows a report's "use my location" button if geolocation is available.
const MAX_ERROR_METRES = 100; // a grid is a few hundred metres across
const place = document.querySelector("[data-locate]");
const { here, found, rough, failed } = place.dataset;
const [lon, lat] = ["lon", "lat"].map((name) => place.querySelector(`[name=${name}]`));
const button = Object.assign(document.createElement("button"), {
  type: "button",
  className: "button quiet",
  textContent: here,
});
const said = document.createElement("p");
said.setAttribute("role", "status");

button.addEventListener("click", () => {
  button.disabled = true;
  const done = (words) => {
    button.disabled = false;
    said.textContent = words;
  };
  navigator.geolocation.getCurrentPosition(
    ({ coords }) => {
      if (coords.accuracy > MAX_ERROR_METRES) {
        lon.value = lat.value = "";
        return done(rough);
      }
      lon.value = Math.round(coords.longitude * 1e6);
      lat.value = Math.round(coords.latitude * 1e6);
      done(found);
    },
    () => done(failed),
    { enableHighAccuracy: true, timeout: 15_000 },
  );
});

if (navigator.geolocation && window.isSecureContext) place.append(button, said);
