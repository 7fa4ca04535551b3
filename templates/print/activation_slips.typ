// Slips by which people get into their account: four to an A4 sheet, cut along three lines
// (micro_projects/community/people/activation/slip_pdf.py).
#import "_frame.typ": beside, copyable, d, heavy, ink, inside, line-ink, sans, serif, soft, trial-note, words

#set document(
  title: d.title,
  author: d.office,
  date: datetime(year: d.dated.at(0), month: d.dated.at(1), day: d.dated.at(2),
    hour: d.dated.at(3), minute: d.dated.at(4), second: d.dated.at(5)),
)
#set page(paper: "a4", margin: 0mm)
#set text(font: sans, lang: "zh", region: "cn", size: 14pt, fill: ink, number-width: "tabular")
#show: copyable
#set par(leading: 0.58em, spacing: 0.8em)
#show heading: it => text(font: serif, size: 22pt, heavy(it.body, weight: 0.5pt))

#let slip(one, last) = block(width: 100%, height: 297mm / 4, breakable: false, above: 0mm, below: 0mm,
  inset: (x: 16mm, top: 7mm, bottom: 5mm),
  stroke: if last { none } else { (bottom: (paint: line-ink, thickness: 0.6pt, dash: "dashed")) },
  grid(columns: (1fr, 38mm), rows: 100%, column-gutter: 6mm, align: (left + top, center + horizon),
    inside({
      beside(heading(level: 1, d.title), text(size: 11pt, fill: soft, d.office))
      block(above: 0.8em, below: 0.8em, text(size: 20pt, heavy(weight: 0.25pt, words(one.name)))
        + h(0.8em) + text(size: 11pt, fill: soft, words(one.to)))
      words(one.lead + "\n" + d.way)
      block(above: 0.85em, below: 0.85em, text(size: 30pt, tracking: 0.06em, heavy(weight: 0.4pt, one.code)))
      text(size: 11pt, heavy(weight: 0.2pt, words(d.until)) + text(fill: soft, words(d.note)))
      block(above: 0.5em, text(size: 9pt, fill: soft, words(d.at("purpose", default: "") + "\n" + d.at("privacy", default: "") + "\n" + d.at("operator", default: ""))))
    }),
    {
      image(bytes(one.square), format: "svg", width: 38mm, alt: d.square_alt)
      trial-note(9.5pt)
    },
  ))

#for (n, one) in d.slips.enumerate() {
  if n > 0 and calc.rem(n, 4) == 0 { pagebreak() }
  slip(one, calc.rem(n, 4) == 3)
}
#if d.missing.len() > 0 { place(bottom, dx: 4mm, text(size: 8pt, [〓：#d.missing.join("、")])) }
