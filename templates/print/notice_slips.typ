// What everybody is told, for whom no message reaches: five slips to an A4 sheet, cut along four lines
// (micro_projects/community/messaging/notice_slips.py).
#import "_frame.typ": beside, copyable, d, heavy, ink, inside, line-ink, sans, serif, soft, trial-note, words

#set document(
  title: d.title,
  author: d.office,
  date: datetime(year: d.dated.at(0), month: d.dated.at(1), day: d.dated.at(2),
    hour: d.dated.at(3), minute: d.dated.at(4), second: d.dated.at(5)),
)
#set page(paper: "a4", margin: 0mm)
#set text(font: sans, lang: "zh", region: "cn", size: 16pt, fill: ink, number-width: "tabular")
#show: copyable
#set par(leading: 0.55em, spacing: 0.7em)
#show heading: it => text(font: serif, size: 18pt, heavy(it.body, weight: 0.4pt))

#let slip(door, last) = block(width: 100%, height: 297mm / 5, breakable: false, above: 0mm, below: 0mm,
  inset: (x: 14mm, top: 6mm, bottom: 5mm),
  stroke: if last { none } else { (bottom: (paint: line-ink, thickness: 0.6pt, dash: "dashed")) },
  grid(columns: (1fr, 28mm), rows: 100%, column-gutter: 6mm, align: (left + top, center + top),
    inside({
      beside(heading(level: 1, d.office), text(size: 13pt, heavy(weight: 0.2pt, words(door))))
      block(above: 0.6em, below: 0.6em, text(size: 19pt, words(d.said)))
      text(size: 13pt, words(d.ask))
    }),
    {
      image(bytes(d.square), format: "svg", width: 28mm, alt: d.square_alt)
      text(size: 9pt, fill: soft, d.scan)
      place(bottom + center, trial-note(7pt))
    },
  ))

#for (n, door) in d.slips.enumerate() {
  if n > 0 and calc.rem(n, 5) == 0 { pagebreak() }
  slip(door, calc.rem(n, 5) == 4)
}
#if d.missing.len() > 0 { place(bottom, dx: 4mm, text(size: 8pt, [〓：#d.missing.join("、")])) }
