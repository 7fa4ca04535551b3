// A project's dossier (micro_projects/reports/dossier/printing.py).
#import "_frame.typ": *
#show: sheet.with()
#let images = json(bytes(sys.inputs.images))
#let chapter-heading(number, title) = {
  v(1em)
  text(size: 13pt, heading(level: 2, numbering("一、", number) + title))
}
#let fact-sheets(sheets) = for item in sheets {
  block(above: 1.2em, breakable: item.lines.flatten().join("", default: "").len() > 1500, {
    heading(level: 3, bookmarked: false, item.title)
    text(size: tight, facts(item.lines))
  })
}

#v(25mm)
#text(size: 14pt, facts(d.cover))
#v(1fr)
#if d.for_staff { par[内部版本：含付款申请人和发票信息，请勿公开。] }
#text(fill: soft)[本档案根据公开日志、付款记录和公开照片生成，不含依法遮盖的内容。引自公开日志的记录均注明序号，可以据此核验。]
#pagebreak()

#heading(level: 2, outlined: false)[目录]
#outline(title: none, target: heading.where(level: 2), indent: 0pt)
#heading(level: 2, outlined: false)[缺少的材料]
#if d.gaps.len() == 0 [按项目目前的进度，未发现系统内的材料有缺项。纸质原件请另行核对。] else { facts(d.gaps) }

#for (number, chapter) in d.chapters.enumerate(start: 1) {
  chapter-heading(number, chapter.title)
  if chapter.status != "" { par(chapter.status) }
  facts(chapter.lines)
  fact-sheets(chapter.sheets)
  for record in chapter.records {
    block(sticky: true, above: 1.2em, grid(
      columns: (1fr, auto),
      align: bottom,
      heading(level: 3, bookmarked: false, record.title),
      text(size: tight, fill: soft, record.at("at") + " · 公开日志第 " + str(record.index) + " 条"),
    ))
    for value in record.texts { block(words(value)) }
    if record.block != none { facts-block(record.block, depth: 3) }
  }
  grid(columns: (1fr,) * 3, gutter: 1em, ..chapter.photos.map(photo => block(breakable: false, {
    image(bytes(images.at(photo.image)), format: "svg", width: 100%, height: 42mm, fit: "contain", alt: photo.caption)
    text(size: small, words(photo.caption))
  })))
  if chapter.omitted != "" { par(chapter.omitted) }
}

#chapter-heading(d.chapters.len() + 1, "例外事项")
#if d.exceptions.len() == 0 [本项目未登记例外事项。] else { fact-sheets(d.exceptions) }
