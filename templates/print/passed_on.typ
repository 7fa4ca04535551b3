// What neighbours pass on: a picture for a telephone (`card`), or a poster for the wall.
#import "_frame.typ": copyable, d, heavy, ink, sans, serif, soft, titled, trial-note, words

#let card = d.card
#let photos = json(bytes(sys.inputs.images))
#set document(title: titled(d.title), author: d.office, date: datetime(
  year: d.dated.at(0), month: d.dated.at(1), day: d.dated.at(2),
  hour: d.dated.at(3), minute: d.dated.at(4), second: d.dated.at(5)))
#set page(width: if card { 90mm } else { 210mm }, height: if card { 120mm + 40mm * calc.min(photos.len(), 1) } else { 297mm },
  margin: if card { 6mm } else { 20mm },
  header: align(center, trial-note(if card { 8pt } else { 18pt }, more: " · Trial: not for residents")),
  header-ascent: 20%)
#set text(font: sans, lang: "zh", region: "cn", size: if card { 10pt } else { 20pt }, fill: ink)
#show: copyable
#set par(leading: 0.7em, spacing: 1em)

// Title and text at a share of their size.
#let told(share) = {
  show heading: it => text(font: serif, size: share * (if card { 19pt } else { 46pt }) * (if d.projects.len() > 0 { 0.7 } else { 1 }),
    heavy(it.body, weight: share * (if card { 0.4pt } else { 0.8pt })))
  set text(size: share * 1em)
  heading(level: 1, titled(d.title))
  parbreak()
  words(d.said)
  if d.projects.len() > 0 {
    set par(leading: 0.45em)
    table(columns: (1fr, auto), align: (left, right), inset: (x: 0pt, y: 0.45em), column-gutter: 0pt,
      stroke: (x, y) => (top: 0.4pt + luma(190)),
      ..d.projects.map(((title, amount)) => (heavy(weight: 0.12pt, words(title)), pad(left: 1em, amount))).flatten())
  }
}

#text(fill: soft, words(d.office))
#v(-0.4em)
#line(length: 100%, stroke: (if card { 1pt } else { 2pt }) + ink)
// Two photos are before and after.
#grid(columns: (1fr,) * calc.max(photos.len(), 1), column-gutter: 0.3em, ..photos.zip(d.labels).map(((photo, label)) => block({
  image(bytes(photo), format: "svg", width: 100%, height: (if card { 56mm } else { 80mm }) * (if photos.len() > 1 { 0.8 } else { 1 }), fit: "cover", alt: d.title)
  if photos.len() > 1 { place(bottom + left, box(fill: ink, inset: 0.4em, text(fill: white, label))) }
})))
// There is one side: what is long is set smaller.
#block(height: 1fr, width: 100%, layout(room => {
  let share = 1.0
  while share > 0.3 and measure(told(share), width: room.width).height > room.height { share -= 0.05 }
  told(share)
}))
#if d.deadline != "" {
  block(width: 100%, fill: rgb("#fcf1ef"), inset: 0.6em, radius: 0.3em, below: 0.5em,
    text(fill: rgb("#b3211a"), stroke: 0.2pt + rgb("#b3211a"), d.deadline))
}
#grid(
  columns: (if card { 27mm } else { 72mm }, 1fr), column-gutter: 1em, align: (left, left + horizon),
  image(bytes(d.square), format: "svg", width: 100%, alt: d.square_alt),
  {
    heavy(weight: 0.25pt, words(d.ask))
    parbreak()
    text(size: 0.8em, fill: soft, words(d.note))
  },
)
