// A public notice for the board: what, the table, until when, how to object, and what proves it.
#import "_frame.typ": *
#show: sheet.with()

#lead(d.lead)
#if d.note != "" { indented(d.note) }
#for t in d.tables { listing(t) }
#if d.block != none { facts-block(d.block) }
#if d.more != "" { block(above: 0.8em, indented(d.more)) }

#if d.period != none {
  block(breakable: false, width: 100%, above: 1.1em, below: 0.9em, stroke: 1.1pt * scale + ink, inset: 0.75em, {
    text(size: 1.12em)[#heavy[公示截止：#d.period.last]]
    v(-0.25em)
    words(d.period.count)
    if d.period.law != "" { linebreak(); text(size: 0.9em, fill: soft, words(d.period.law)) }
    if "keep" in d.period { linebreak(); heavy(weight: 0.25pt, words(d.period.keep)) }
  })
  block(breakable: paper == "large", {
    heading(level: 2, "有不同意见怎么提")
    words(d.object.lead)
    v(-0.1em)
    table(
      columns: (auto, 1fr),
      ..d.object.ways.map(way => (heavy(weight: 0.25pt, words(way.at(0))), words(way.at(1)))).flatten()
    )
    text(size: 0.92em, words(d.object.answer))
  })
}
#if d.period == none {
  heading(level: 2, "有疑问怎么问")
  facts(d.contact.ways)
  if d.ground != "" { text(size: 0.9em, fill: soft, words(d.ground)) }
}
#signed(d.issuer, d.issued_on)
#v(1fr)
#evidence(d.qr, d.evidence)
