// Replaces a link's section with the element that it names on the linked page. If that fails, the link stays.
for (const link of document.querySelectorAll("a[data-loads]")) {
  fetch(link.href, { redirect: "error" })
    .then((answer) => answer.text())
    .then((html) => {
      const loaded = new DOMParser().parseFromString(html, "text/html").getElementById(link.dataset.loads);
      if (loaded && link !== document.activeElement) link.closest("section").replaceWith(loaded);
    })
    .catch(() => {});
}
