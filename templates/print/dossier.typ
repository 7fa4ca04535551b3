// A project's dossier (micro_projects/reports/dossier/printing.py).
#import "_frame.typ": *
#show: sheet.with()
#let images = json(bytes(sys.inputs.images))

#v(25mm)
#text(size: 14pt, facts(d.cover))
#v(1fr)
#text(fill: soft)[本档案根据公开日志和公开照片生成，不含依法遮盖的内容。每条记录都注明了公开日志序号，可以据此核验。]
#pagebreak()

#heading(level: 2, outlined: false)[目录]
#outline(title: none, target: heading.where(level: 2), indent: 0pt)
#heading(level: 2, outlined: false)[未归档的材料]
#let absent = d.chapters.filter(chapter => chapter.status != "")
#if absent.len() == 0 [无，各项材料齐全。] else { facts(absent.map(chapter => (chapter.title, chapter.status))) }
#pagebreak()

#for (number, chapter) in d.chapters.enumerate(start: 1) {
  v(1em)
  text(size: 13pt, heading(level: 2, numbering("一、", number) + chapter.title))
  if chapter.status != "" { par(chapter.status) }
  facts(chapter.lines)
  for record in chapter.records {
    heading(level: 3, bookmarked: false, record.title)
    block(sticky: true, text(size: tight, fill: soft, record.at("at")))
    for value in record.texts { block(words(value)) }
    if record.block != none { facts-block(record.block, depth: 3) }
  }
  grid(columns: (1fr,) * 3, gutter: 1em, ..chapter.photos.map(photo => block(breakable: false, {
    image(bytes(images.at(photo.image)), format: "svg", width: 100%, height: 42mm, fit: "contain", alt: photo.caption)
    text(size: small, words(photo.caption))
  })))
  if chapter.omitted != "" { par(chapter.omitted) }
}
