"""Why a Word file cannot be a template."""

from micro_projects.kernel.refusal import N_, Refusal

NOT_WORD = Refusal(
    "template_not_word",
    N_("无法打开该模板：它不是 .docx 文件，或已加密、损坏。"),
    N_("请在 Word 或 WPS 中另存为不带宏和密码的“Word 文档（.docx）”后上传。"),
    422,
)
TOO_BIG = Refusal(
    "template_too_big",
    N_("模板过大：文件不得超过 2 MB，占位符不得超过 300 个，其中重复行里的不得超过 30 个。"),
    N_("请只保留这一张表，并压缩其中的图片。"),
    413,
)
EMBEDS = Refusal(
    "template_embeds",
    N_("模板含有嵌入的对象、图表、控件，或链接到别处的图片。"),
    N_("请将其删除，或改为普通的表格和插入的图片后上传。"),
    422,
)
REVISED = Refusal(
    "template_revised", N_("模板含有未处理的修订。"), N_("请在“审阅”中接受所有修订，保存后上传。"), 422
)
NO_PLACEHOLDER = Refusal(
    "template_no_placeholder",
    N_("模板中没有占位符，无法自动填写。"),
    N_("请在需要填写的位置写上本页列出的占位符，连同两层花括号。"),
    422,
)
MISPLACED = Refusal(
    "template_misplaced",
    N_("模板的脚注或尾注里有占位符，或重复行里又套着重复行。"),
    N_("请把这些占位符移到正文或普通表格中。"),
    422,
)
NO_TEMPLATE = Refusal(
    "no_template", N_("本站不提供合同文本。"), N_("请先在“表单模板”页上传本单位的合同。"), 404
)
