// Activation slips by household: eight to an A4 sheet, each for up to three people
// (micro_projects/community/people/activation/slip_pdf.py).
#import "_frame.typ": beside, copyable, d, heavy, ink, inside, line-ink, sans, soft, trial-note, words

#set document(
  title: d.title,
  author: d.office,
  date: datetime(year: d.dated.at(0), month: d.dated.at(1), day: d.dated.at(2),
    hour: d.dated.at(3), minute: d.dated.at(4), second: d.dated.at(5)),
)
#set page(paper: "a4", margin: 4mm)
#set text(font: sans, lang: "zh", region: "cn", size: 9pt, fill: ink, number-width: "tabular")
#show: copyable
#set par(leading: 0.5em, spacing: 1em)

#let person(one) = {
  heavy(weight: 0.2pt, text(size: 11pt, words(one.name)))
  block(above: 0.4em, below: 0.4em, image(bytes(one.square), format: "svg", width: 21mm, alt: d.square_alt))
  text(size: 10pt, one.code)
}

#let slip(members) = inside({
  beside(text(size: 13pt, heavy(weight: 0.25pt, words(members.first().to))), text(fill: soft, words(d.office)))
  block(trial-note(9pt, more: "。") + words(d.purpose + d.household_way))
  grid(columns: (1fr,) * 3, align: center + bottom, ..members.map(person))
  text(size: 7pt, fill: soft, words(
    d.until + d.household_note + "\n" + d.privacy + "\n" + d.at("operator", default: "")))
})

#for sheet in d.households.chunks(8) {
  pagebreak(weak: true)
  grid(columns: (1fr, 1fr), rows: 72mm, inset: 4mm,
    stroke: (paint: line-ink, thickness: 0.6pt, dash: "dashed"), ..sheet.map(slip))
}
#if d.missing.len() > 0 { place(bottom, dy: 2mm, text(size: 7pt, [〓：#d.missing.join("、")])) }
