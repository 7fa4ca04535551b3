// Letters with a voting code: one A4 page each, in large print (micro_projects/voting/codes/printing.py).
#import "_frame.typ": at-share, beside, copyable, d, fitting, heavy, ink, line-ink, sans, serif, soft, trial-note, words

#set document(
  title: d.title,
  author: d.office,
  date: datetime(year: d.dated.at(0), month: d.dated.at(1), day: d.dated.at(2),
    hour: d.dated.at(3), minute: d.dated.at(4), second: d.dated.at(5)),
)
#set page(
  paper: "a4",
  margin: (x: 20mm, top: 16mm, bottom: 16mm),
  header: align(center, trial-note(13pt)),
  footer: text(size: 10pt, fill: soft, d.mark),
  footer-descent: 30%,
)
#set text(font: sans, lang: "zh", region: "cn", size: 18pt, fill: ink, number-width: "tabular")
#show: copyable
#set par(leading: 0.62em, spacing: 0.8em)
#show heading.where(level: 1): it => align(center, text(font: serif, size: 28pt, heavy(it.body, weight: 0.5pt)))
#show heading.where(level: 2): it => block(above: 0.9em, below: 0.5em, text(size: 19pt, heavy(it.body)))

#let listed(items, mark) = for (n, item) in items.enumerate(start: 1) {
  block(above: 0.55em, below: 0.55em, breakable: false,
    grid(columns: (1.5em, 1fr), if mark == "1" [#n.] else [·], words(item)))
}

#let written(letter) = {
  align(center, text(size: 13pt, fill: soft, tracking: 0.1em, d.office))
  v(-0.4em)
  line(length: 100%, stroke: 0.8pt + ink)
  heading(level: 1, d.title)
  v(0.1em)
  beside(
    text(size: 22pt, heavy(weight: 0.25pt, words(d.to.replace("{name}", letter.name)))),
    text(size: 14pt, fill: soft, words(letter.where)))
  words(d.lead)
  block(width: 100%, above: 0.9em, below: 0.9em, inset: (x: 1em, y: 0.75em), stroke: 1.6pt + ink, {
    text(size: 14pt, d.code_label)
    h(1fr)
    text(size: 11pt, fill: soft, d.code_hint)
    v(-0.25em)
    layout(space => {  // wide letters are set a little smaller: a code is never broken over two lines
      let line = size => box(text(size: size, tracking: 0.03em, heavy(weight: 0.4pt, letter.code)))
      let share = calc.min(1, space.width / measure(line(30pt)).width)
      align(center, line(30pt * share))
    })
  })
  grid(columns: (1fr, 50mm), column-gutter: 1.2em, align: (left + top, center + top),
    {
      heading(level: 2, d.ways_title)
      listed(d.ways, "1")
    },
    image(bytes(letter.square), format: "svg", width: 50mm, alt: d.square_alt),
  )
  block(above: 0.8em, text(size: 20pt, heavy(weight: 0.4pt, [#d.when \ #d.until])))
  heading(level: 2, d.notes_title)
  set text(size: 16pt)
  listed(d.notes, "·")
}

// Never a second page: it would bear a code and no name, and go into the next voter's envelope.
// One letter is measured, with the widest name and door of all: to measure each takes four times as long.
#context if d.letters.len() > 0 {
  let room = (width: 170mm, height: 265mm)
  let widest(part) = d.letters.map(letter => letter.at(part)).sorted(key: said => measure(said).width).last()
  let share = fitting(written(d.letters.first() + (name: widest("name"), where: widest("where"))), room)
  for (n, letter) in d.letters.enumerate() {
    if n > 0 { pagebreak() }
    block(..room, breakable: false, at-share(written(letter), room, share))
  }
}
#if d.missing.len() > 0 { place(bottom + right, dy: 7mm, text(size: 9pt, [〓：#d.missing.join("、")])) }
