// A plain document: its pieces one after the other (micro_projects/web/pdf/documents.py).
#import "_frame.typ": *
#show: sheet.with()

#let piece = (
  lead: p => lead(p.text),
  prose: p => if "sticky" in p { block(width: 100%, indented(p.text)) } else { indented(p.text) },
  heading: p => heading(level: 2, titled(p.text)),
  facts: p => facts(p.lines),
  table: p => listing(p),
  signatures: p => sign-lines(p.labels),
  issuer: p => signed(p.office, p.day),
  numbered: p => for (n, item) in p.items.enumerate(start: 1) {
    set block(sticky: false) if n < p.items.len()
    grid(columns: (2.2em, 1fr), [#n.], {
      set par(justify: true)
      words(item.at(0))
      for note in item.at(1) { block(above: 0.6em, inset: (left: 1em), text(size: tight, fill: soft, words(note))) }
    })
    v(0.3em)
  },
  blanks: p => {
    block(above: 1em, heavy(weight: 0.2pt, p.text))
    for n in range(p.lines) { v(1.5em); line(length: 100%, stroke: 0.5pt + line-ink) }
  },
)

#for p in d.pieces {
  set block(sticky: true) if "sticky" in p
  piece.at(p.kind)(p)
}
