// What a phone would show of a signed sheet on a desk (demo/sheets.py). A cell is (text, columns, handwriting).

#let d = json(bytes(sys.inputs.data))
#let codes = json(bytes(sys.inputs.images))
#let (pen, seal-ink) = (rgb("#1d3a8f"), rgb("#d0322bb0"))
#set page(width: 222mm, height: 300mm, margin: 0mm, fill: rgb("#b79c7b"))
#set text(font: "Noto Serif SC", size: 11.5pt, lang: "zh")

#let hand(words) = text(font: "Noto Sans SC", size: 15pt, fill: pen, skew(ax: -14deg, rotate(-3deg, words)))
#let seal = circle(radius: 15mm, stroke: 1.8pt + seal-ink, inset: 0mm, align(center + horizon,
  text(fill: seal-ink)[#text(size: 24pt)[★] \ 演示专用章]))
#let lines(words) = words.split("\n").join(linebreak())
#let cell(words, span, written) = table.cell(colspan: span, align: if span <= 4 { center + horizon } else { horizon }, {
  lines(words)
  if written != "" { place(right + horizon, dx: -4mm, dy: if "\n" in words { -2mm } else { 0mm }, hand(written)) }
  if "（盖章）" in words and written != "" { place(center + horizon, dx: -4mm, rotate(-12deg, seal)) }
})

#place(center + horizon, rotate(d.tilt * 1deg, block(
  width: 210mm, height: 288mm, fill: rgb("#f7f5ef"), inset: (x: 16mm, top: 20mm), {
    set align(left + top)
    for code in codes { place(right, dx: 6mm, dy: -16mm, image(bytes(code), format: "svg", width: 32mm)) }
    for (index, part) in d.blocks.enumerate() {
      if type(part) != str {
        table(columns: (1fr,) * 24, stroke: 0.6pt, inset: (x: 1.5mm, y: 3mm), ..part.join().map(one => cell(..one)))
      } else if index < 2 {
        align(center, text(size: (14pt, 22pt).at(index), part))
      } else {
        par(text(size: 10pt, part))
      }
    }
  },
)))
