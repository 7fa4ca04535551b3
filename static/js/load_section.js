// Replaces a section with the one of the same id on the page that its link opens. If that fails, the link stays.
for (const link of document.querySelectorAll("a[data-loads]")) {
  fetch(link.href, { redirect: "error" })
    .then((answer) => answer.text())
    .then((html) => {
      const loaded = new DOMParser().parseFromString(html, "text/html").getElementById(link.dataset.loads);
      if (loaded && link !== document.activeElement) document.getElementById(loaded.id).replaceWith(loaded);
    })
    .catch(() => {});
}
