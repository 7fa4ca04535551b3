// A project's dossier (micro_projects/reports/dossier/binding.py). Its pages are PDFs beside this file.
#import "_frame.typ": *
#show: sheet.with()
#let chapters = d.chapters.enumerate(start: 1)
#let mark(number, index) = label("item-" + str(number) + "-" + str(index))
#let is-bound(item) = item.pages.len() + item.photos.len() > 0
#let title(body) = align(center, block(below: 1em, text(font: serif, size: 18pt, heavy(body))))
#let bookmark(level, body) = place(hide(heading(level: level, body)))

#v(40mm)
#pad(x: 15mm, text(size: 14pt, facts(d.cover + (("生成时间", d.made_at),))))
#v(25mm)
#pad(x: 15mm, sign-lines(("立卷人", "审核人")))
#signed(d.cover.at(2).at(1) + "（盖章）", "年　　月　　日")
#v(1fr)
#align(center, text(fill: soft, if d.with_scans [内部版本：含签字原件和发票，请勿公开。] else [公开版本：不含签字原件、发票和依法遮盖的内容。]))

#pagebreak()
#bookmark(2)[目录]
#title[目录]
#{
  set text(size: tight)
  let page-of(target) = context link(target, str(counter(page).at(target).first()))
  let rows = (table.cell(colspan: 2, heavy(weight: 0.25pt)[项目概况]), page-of(<summary>))
  for (number, chapter) in chapters {
    rows.push(table.cell(colspan: 3, fill: luma(244), heavy(weight: 0.25pt, numbering("一、", number) + chapter.title)))
    for (index, item) in chapter.items.enumerate() {
      let note = if item.note != "" { linebreak() + text(size: 0.88em, fill: soft, words(item.note)) }
      rows += (words(item.title) + note, item.day, if is-bound(item) { page-of(mark(number, index)) } else [—])
    }
  }
  table(
    columns: (1fr, auto, auto),
    align: (left + horizon, left + horizon, right + horizon),
    table.header(..("材料", "日期", "页码").map(heavy.with(weight: 0.25pt))),
    ..rows,
  )
}

#pagebreak()
#bookmark(2)[项目概况]
#metadata(none) <summary>
#title[项目概况]
#block(height: 1fr, inside({
  set text(size: tight)
  let part(name) = heading(level: 2, bookmarked: false, name)
  facts(d.outline)
  part[三议三公开]
  listing(d.steps)
  part[资金]
  table(columns: (1fr,) * d.money.len(), align: center,
    ..d.money.map(line => text(fill: soft, line.at(0))), ..d.money.map(line => line.at(1)))
  part[标注和缺项]
  facts(d.remarks)
}))

#let photo((name, caption), height) = block(breakable: false, width: 100%, {
  image(name, width: 100%, height: height, fit: "contain", alt: caption)
  block(above: 0.6em, width: 100%, align(center, text(size: tight, words(caption))))
})
#for (number, chapter) in chapters {
  let bound = chapter.items.enumerate().filter(((index, item)) => is-bound(item))
  for (index, item) in bound {
    // A bound document has its own page numbers at its foot.
    let name = [#words(item.title) · 档案第 #context counter(page).display() 页]
    let head = text(size: small, fill: soft, beside(numbering("一、", number) + chapter.title, name))
    set page(margin: (x: 12mm, top: 16mm, bottom: 15mm), header: head, footer: none)
    if index == bound.first().first() { bookmark(2, chapter.title) }
    bookmark(3, titled(item.title))
    [#metadata(none)#mark(number, index)]
    for (name, leaf) in item.pages {
      image(name, page: leaf, width: 100%, height: 100%, fit: "contain", alt: item.title)
      pagebreak(weak: true)
    }
    if item.photos.len() > 0 {
      let is-proof = item.pages.len() > 0
      let columns = if item.photos.len() > 2 { 2 } else { 1 }
      if is-proof { title[张贴照片] }
      pad(x: 7mm, grid(columns: (1fr,) * columns, gutter: 1.2em,
        ..item.photos.map(one => photo(one, if columns == 2 { 72mm } else if item.photos.len() == 2 { 108mm } else { 180mm }))))
    }
  }
}
