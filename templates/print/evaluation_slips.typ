// Slips of an evaluation: two to an A4 sheet, the name above a line along which it is cut off
// (micro_projects/supervision/evaluations/printing.py).
#import "_frame.typ": beside, copyable, d, heavy, ink, inside, line-ink, sans, serif, soft, words

#set document(
  title: d.title,
  author: d.office,
  date: datetime(year: d.dated.at(0), month: d.dated.at(1), day: d.dated.at(2),
    hour: d.dated.at(3), minute: d.dated.at(4), second: d.dated.at(5)),
)
#set page(paper: "a4", margin: (x: 18mm, top: 10mm, bottom: 10mm))
#set text(font: sans, lang: "zh", region: "cn", size: 17pt, fill: ink, number-width: "tabular")
#show: copyable
#set par(leading: 0.6em, spacing: 0.85em)
#show heading: it => text(font: serif, size: 24pt, heavy(it.body, weight: 0.5pt))

#let question(asked) = {
  block(above: 1em, below: 0.7em, text(size: 21pt, heavy(asked.at(0))))
  for answer in asked.at(1) {
    box(box(width: 1.1em, height: 1.1em, stroke: 1pt + ink, baseline: 0.2em) + h(0.35em) + words(answer) + h(0.9em))
  }
}

#let slip(one) = block(width: 100%, height: 133mm, breakable: false, inside({
  beside(words(one.name), text(fill: soft, size: 12pt, words(one.where)), at: top)
  block(above: 0.5em, below: 0.8em, line(length: 100%, stroke: (paint: line-ink, thickness: 0.8pt, dash: "dashed")))
  grid(columns: (1fr, auto), align: (left + horizon, right + horizon), heading(level: 1, d.title),
    [#text(size: 12pt, fill: soft, d.number) #text(size: 20pt, tracking: 0.06em, heavy(one.code))])
  words(d.lead)
  question(d.solved)
  question(d.satisfied)
  block(above: 1em, heavy(weight: 0.2pt, words(d.until)))
  text(size: 12pt, fill: soft, words(d.note) + linebreak() + d.mark)
}))

#for (n, one) in d.slips.enumerate() {
  if n > 0 and calc.even(n) { pagebreak() }
  slip(one)
}
#if d.missing.len() > 0 { place(bottom, text(size: 9pt, [〓：#d.missing.join("、")])) }
