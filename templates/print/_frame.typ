// The frame of every sheet: paper, type, head and foot, and the parts sheets are put together from.
// `d` is the sheet's data; whatever stands in it is shown as text.

#let d = json(bytes(sys.inputs.data))
#let paper = d.at("paper", default: "a4")
#let dense = d.at("dense", default: false)
#let scale = (a4: 1.0, a3: 1.414, large: 1.6).at(paper) // A3 is A4 enlarged
#let ink = rgb("#111111")
#let soft = rgb("#444444")
#let line-ink = rgb("#888888")
#let sans = ("Noto Sans SC",)
#let serif = ("Noto Serif SC",)

// Bold: the packaged fonts have one weight, so a line around each letter makes it heavier.
#let heavy(body, weight: 0.35pt) = text(stroke: weight * scale + ink, body)

// A zero-width space lets a long word break, but would be copied with it and spoil an address. An empty box is not.
#let copyable(body) = {
  show "\u{200b}": box()
  body
}

// Text that people wrote keeps its line ends.
#let words(value) = {
  let lines = str(value).split("\n").filter(line => line.trim() != "")
  lines.join(linebreak())
}

// Two things at the ends of a line; where it is too short for both, neither takes the other's half.
#let beside(first, second, at: bottom) = grid(
  columns: (auto, 1fr, auto), column-gutter: 0.25em, align: (left + at, left, right + at), first, none, second)

// What has a room of its own, a slip or a page, is set at that share of its size at which all of it is inside.
#let fitting(body, room) = {
  let share = 1.0
  while share > 0.4 and measure(body, width: room.width / share).height * share > room.height { share -= 0.05 }
  share
}
#let at-share(body, room, share) = if share == 1.0 { body } else {
  place(top + left, std.scale(share * 100%, origin: top + left,
    block(width: room.width / share, height: room.height / share, body)))
}
#let inside(body) = layout(room => at-share(body, room, fitting(body, room)))

#let roomy = d.at("roomy", default: false)
#let body-size = if paper == "large" { 22pt } else { (if dense { 10pt } else if roomy { 12pt } else { 10.8pt }) * scale }
#let tight = if paper == "large" { 22pt } else { (if dense { 8.8pt } else if roomy { 11pt } else { 9.6pt }) * scale }
// The evidence is smaller than the text: it is for machines, and for comparing digit by digit.
#let small = if paper == "large" { 12pt } else { 7.6pt * scale }

// Beside every link or QR code while the address has no HTTPS (micro_projects/web/trial.py).
#let trial-note(size, more: none) = if sys.inputs.at("trial", default: "") == "true" {
  text(size: size, fill: rgb("#b3211a"), stroke: 0.2pt + rgb("#b3211a"))[试用网站，请勿发给居民#more]
}

// A heading is never empty: a file that is read aloud may not have one.
#let titled(value) = if str(value).trim() == "" { "—" } else { value }

#let page-foot() = context {
  set text(size: small, fill: soft)
  let here = counter(page).get().first()
  let all = counter(page).final().first()
  grid(
    columns: (1fr, auto),
    column-gutter: 1em,
    (d.at("mark", default: ""), d.at("operator", default: "")).filter(part => part != "").join(" · "),
    [第 #here 页，共 #all 页],
  )
}

// The logo reaches into the top margin, so that it makes no sheet longer.
#let letterhead(office) = {
  let logo = sys.inputs.at("logo", default: "")
  if logo == "" { align(center, office) } else {
    block(width: 100%, {
      place(left + bottom, image(bytes(logo), format: "svg", width: 18mm * scale, alt: "标志"))
      pad(x: 19mm * scale, align(center, office))
    })
  }
}

#let sheet(body) = {
  let moment = d.dated
  set document(
    title: titled(d.title),
    author: d.office,
    date: datetime(year: moment.at(0), month: moment.at(1), day: moment.at(2),
      hour: moment.at(3), minute: moment.at(4), second: moment.at(5)),
  )
  set page(
    paper: if paper == "a3" { "a3" } else { "a4" },
    margin: {
      let n = if paper == "a3" { 1.414 } else { 1 }
      (x: n * 19mm, top: n * (if dense { 12mm } else { 15mm }), bottom: n * (if dense { 15mm } else { 17mm }))
    },
    background: if d.at("watermark", default: "") != "" {
      rotate(-35deg, text(font: serif, size: 130pt, fill: luma(228), tracking: 0.2em, d.watermark))
    },
    header: if "qr" in d { align(center, trial-note(11pt * scale)) },
    footer: page-foot(),
    footer-descent: 35%,
  )
  set text(font: sans, lang: "zh", region: "cn", size: body-size, fill: ink, number-width: "tabular")
  set par(leading: if dense { 0.62em } else { 0.72em }, spacing: if dense { 0.8em } else { 0.95em }, justify: false)
  set table(stroke: 0.5pt + line-ink, inset: (x: 0.5em, y: if dense { 0.34em } else { 0.42em }))
  show regex("[A-Z]{2,}(-[A-Z0-9.]+)+"): box // a code is not broken at its hyphens
  show: copyable
  show heading.where(level: 1): it => align(center, text(
    font: serif, size: if paper == "large" { 34pt } else { 22pt * scale }, heavy(it.body, weight: 0.5pt)))
  show heading.where(level: 2): it => block(above: 1.1em, below: 0.6em, sticky: true,
    text(size: 1.08em, heavy(it.body)))
  show heading.where(level: 3): it => block(above: 0.9em, below: 0.5em, sticky: true, heavy(it.body, weight: 0.25pt))
  letterhead(text(size: 1.02em, fill: soft, tracking: 0.12em, d.office))
  v(-0.5em)
  line(length: 100%, stroke: 0.8pt * scale + ink)
  v(0.2em)
  heading(level: 1, titled(d.title))
  v(0.35em)
  body
  if d.missing.len() > 0 {
    block(above: 1em, text(size: tight, [注：文中“〓”处的字，本纸所用字库没有（#d.missing.join("、")），以网页和窗口的文本为准。]))
  }
}

#let indented(value) = par(first-line-indent: (amount: 2em, all: true), justify: true, words(value))
#let lead(value) = text(size: 1.12em, indented(value))

// In a column of a given width: a word that is wider may break anywhere, so that it covers no other cell.
#let long-word = regex("[!-~¡-ɏ]{6,}|[^\\s\\p{Han}0-9A-Za-z\u{200b}]{5,}")
#let fitted(value) = if not value.contains(long-word) { words(value) } else {
  layout(room => words(value.replace(long-word, word => {
    if measure(word.text).width > room.width { word.text.clusters().join("\u{200b}") } else { word.text }
  })))
}

// Lines of (label, value): a quiet table of two columns. A long label leaves the values half of the page.
#let facts(lines) = if lines.len() > 0 {
  let room = if paper == "a3" { 243mm } else { 172mm }
  let long = lines.any(line => str(line.at(0)).clusters().len() * body-size > 0.6 * room)
  let cell = if long { fitted } else { words }
  table(
    columns: (if long { 1fr } else { auto }, 1fr),
    stroke: (x, y) => (bottom: 0.4pt + line-ink),
    inset: (x: 0.3em, y: 0.4em),
    ..lines.map(line => (text(fill: soft, cell(line.at(0))), cell(line.at(1)))).flatten()
  )
}

// One table: columns (label, kind), rows of texts. Numbers and money stand right.
// In large print a row is a little list of its own, since six columns do not fit.
// So it is, run on, where the narrow columns leave the others no room.
#let listing(t, level: 2) = {
  if t.title != "" { heading(level: level, titled(t.title)) }
  set text(size: tight)
  set table(inset: (x: 0.5em, y: 0.75em)) if t.at("by_hand", default: false)
  show "□": box(width: 1em, height: 1em, stroke: 0.7pt + ink, baseline: 0.15em) + sym.zws // to be ticked
  if paper == "large" and t.columns.len() > 2 {
    for row in t.rows {
      block(breakable: row.join("").len() > 900, width: 100%, above: 0.8em, below: 0.8em, {
        for (n, cell) in row.enumerate() {
          if cell != "" {
            block(above: 0.72em, below: 0.72em,
              if n == 0 { heavy(words(cell)) } else { [#text(fill: soft, t.columns.at(n).at(0))：#words(cell)] })
          }
        }
        line(length: 100%, stroke: 0.5pt + line-ink)
      })
    }
  } else if paper != "large" and t.least * tight > 172mm * scale and not t.at("by_hand", default: false) {
    for row in t.rows {
      let cells = row.zip(t.columns).filter(((cell, c)) => cell != "")
      block(width: 100%, above: 0.8em, inset: (bottom: 0.7em), stroke: (bottom: 0.5pt + line-ink), cells.map(((cell, c)) => {
        let said = [#text(fill: soft, c.at(0))：#words(cell)]
        if c.at(2) == "auto" { box(said) } else { said }
      }).join(h(1.2em, weak: true)))
    }
  } else {
    let headed = t.columns.any(c => c.at(0) != "")
    table(
      columns: t.columns.map(c => if c.at(2) == "auto" { auto } else { c.at(2) * 1fr }),
      align: (x, y) => if y > 0 and t.columns.at(x).at(1) in ("money", "number") { right + horizon } else { left + horizon },
      fill: (x, y) => if headed and y == 0 { luma(236) },
      ..if headed { (table.header(..t.columns.map(c => heavy(weight: 0.25pt, c.at(0)))),) } else { () },
      ..t.rows.map(row => row.zip(t.columns).map(((cell, c)) => if c.at(2) == "auto" { words(cell) } else { fitted(cell) })).flatten()
    )
  }
}

// Facts as the web shows them: lines, what people wrote, tables, and what belongs below.
#let facts-block(b, depth: 2) = {
  if b.title != "" { heading(level: calc.min(depth, 3), titled(b.title)) }
  let below = if b.title != "" { calc.min(depth + 1, 3) } else { depth }
  set text(size: tight)
  facts(b.lines)
  for part in b.prose {
    block(above: 0.9em, below: 0.6em, sticky: true, heavy(weight: 0.2pt, part.at(0)))
    words(part.at(1))
  }
  for t in b.tables { listing(t, level: below) }
  for inner in b.inner { facts-block(inner, depth: below) }
}

// A seal of 42 mm goes over office and date.
#let signed(office, day) = block(above: 1.3em, width: 100%, breakable: false, align(right, box(
  height: if paper == "large" { auto } else { 24mm }, width: 62mm, align(center + horizon, {
    words(office)
    linebreak()
    words(day)
  }))))

#let sign-lines(labels) = block(above: 2.2em, breakable: false, grid(
  columns: (1fr,) * calc.min(2, labels.len()), column-gutter: 2em, row-gutter: 1.6em,
  ..labels.map(label => grid(columns: (auto, 30mm, 1fr), align: bottom, // a long name leaves room to sign
    pad(right: 0.5em, words(label)), line(length: 100%, stroke: 0.6pt + ink), line(length: 100%, stroke: 0.6pt + ink)))
))

// The square code beside what it proves.
#let evidence(qr, lines, side: auto) = {
  let side = if side == auto { if paper == "large" { 58mm } else { 41mm * scale } } else { side }
  block(breakable: false, width: 100%, above: 0.9em, stroke: (top: 0.8pt * scale + ink), inset: (top: 0.7em), grid(
    columns: (side, 1fr), column-gutter: 0.9em, align: (left + top, left + top),
    {
      image(bytes(qr.svg), format: "svg", width: side, alt: qr.alt)
      v(-0.6em)
      align(center, text(size: small * 1.25, heavy(weight: 0.2pt, qr.caption)))
    },
    {
      text(size: if paper == "large" { 16pt } else { 9.2pt * scale }, words(qr.why))
      set text(size: small)
      set par(leading: 0.5em)
      table(
        columns: (auto, 1fr), stroke: none, inset: (x: 0.3em, y: 0.26em),
        ..lines.map(line => (text(fill: soft, words(line.at(0))), words(line.at(1)))).flatten()
      )
    },
  ))
}
