// Ballots on paper: a page for each sheet. Above the cut the numbered stub, below it the ballot with its own serial.
// Where projects need more pages, each of them bears the serial and says which of how many it is.
// `d.sheets` is what differs from sheet to sheet.
#import "_frame.typ": *

#let moment = d.dated
#set document(title: titled(d.title), author: d.office, date: datetime(year: moment.at(0), month: moment.at(1),
  day: moment.at(2), hour: moment.at(3), minute: moment.at(4), second: moment.at(5)))
#let count = d.sheets.at(0, default: (rows: ())).rows.len()
#let size = if count > 18 { (text: 10pt, square: 4.6mm, inset: 0.26em) } else if count > 12 {
  (text: 11pt, square: 6mm, inset: 0.42em) } else { (text: 14pt, square: 8.5mm, inset: 0.6em) }
#let row-size = size.text
#set page(paper: "a4", margin: (x: 15mm, top: 10mm, bottom: 12mm))
#set text(font: sans, lang: "zh", region: "cn", size: 12pt, fill: ink, number-width: "tabular")
#show: copyable
#set par(leading: 0.62em, spacing: 0.8em)
#show regex("[A-Z]{2,}(-[A-Z0-9.]+)+"): box
#show heading: it => it.body

// A hand-drawn square: to tick, or to write a number in.
#let square(side) = box(width: side, height: side, stroke: 1.1pt + ink, radius: 1.5pt, baseline: 20%)

#let stub(sheet) = block(height: 42mm, width: 100%, inset: (top: 1.5mm), clip: true, grid(
  columns: (1fr, 36mm), column-gutter: 6mm,
  {
    text(size: 10.5pt, fill: soft, [#words(d.round) · #words(d.stub.title)])
    v(0.2em)
    text(size: 26pt, heavy(sheet.stub, weight: 0.6pt))
    v(0.1em)
    text(size: 10.5pt, words(d.stub.text))
  },
  image(bytes(sheet.qr), format: "svg", width: 34mm, alt: d.stub.alt + sheet.stub),
))

#let dashes = line(length: 100%, stroke: (paint: ink, thickness: 0.8pt, dash: "dashed"))
#let cut = block(width: 100%, above: 1mm, below: 7mm, grid(
  columns: (1fr, auto, 1fr), column-gutter: 0.6em, align: horizon,
  dashes, text(size: 9pt, fill: soft, words(d.cut)), dashes,
))

#let ballot(sheet, level) = {
  grid(columns: (1fr, auto), align: (left + bottom, right + bottom),
    heading(level: level, text(font: serif, size: 21pt, heavy(words(d.title), weight: 0.5pt))),
    text(size: 10pt, [#words(d.serial) #text(size: 14pt, heavy(sheet.serial))]))
  block(above: 1.1em, below: 0.8em, text(size: 16pt, heavy(words(d.how), weight: 0.35pt)))
  block(below: 0.9em, text(size: 12pt, words(d.more)))
  table(
    columns: (auto, auto, 1fr, auto),
    stroke: 0.6pt + line-ink,
    inset: (x: 0.55em, y: size.inset),
    align: (center + horizon, center + horizon, left + horizon, right + horizon),
    fill: (x, y) => if y == 0 { luma(236) },
    table.header(..d.columns.map(c => text(size: 10.5pt, words(c)))),
    ..sheet.rows.map(row => (
      square(size.square),
      text(size: row-size, heavy(row.at(0))),
      text(size: row-size, words(row.at(1))),
      text(size: row-size, words(row.at(2))),
    )).flatten()
  )
  block(above: 0.9em, text(size: 11pt, words(d.after)))
  if d.missing.len() > 0 {
    block(above: 1em, text(size: 9pt, [注：文中“〓”处的字，本纸所用字库没有（#d.missing.join("、")），以网页和窗口的文本为准。]))
  }
}

#for (n, sheet) in d.sheets.enumerate() {
  if n > 0 { pagebreak() }
  set page(footer: context {
    set text(size: 8.5pt, fill: soft)
    let (first, last) = query(label("sheet-" + str(n))).map(end => end.location().page())
    let which = if last > first {
      text(size: 11pt, fill: ink, [这张选票共 #(last - first + 1) 页，这是第 #(here().page() - first + 1) 页])
    }
    grid(columns: (1fr, auto, 1fr), align: (left + bottom, center + bottom, right + bottom),
      d.mark, which, [#words(d.serial) #sheet.serial])
  })
  let end = [#metadata(none)#label("sheet-" + str(n))]
  end
  stub(sheet)
  cut
  ballot(sheet, 1)
  end
}
