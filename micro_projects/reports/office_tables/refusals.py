"""Why a workbook cannot be an office's table."""

from micro_projects.kernel.refusal import N_, Refusal

NOT_XLSX = Refusal(
    "office_table_not_xlsx",
    N_("无法打开该文件：它不是 .xlsx 工作簿，或已加密、损坏。"),
    N_("旧的 .xls 和 .et 文件也不能用。请在 Excel 或 WPS 中另存为不带密码的“Excel 工作簿（.xlsx）”后上传。"),
    422,
)
ACTIVE = Refusal(
    "office_table_active",
    N_("该工作簿含有宏、嵌入的对象或外部数据连接。"),
    N_("请把这张表复制到新建的工作簿，另存为“Excel 工作簿（.xlsx）”后上传。"),
    422,
)
TOO_BIG = Refusal(
    "office_table_too_big",
    N_("表格过大：文件不得超过 2 MB，每张表不得超过 2,000 行、60 列。"),
    N_("只需要表的样式。请把表头、几行明细和表尾复制到新建的工作簿后上传。"),
    413,
)
NO_LIST = Refusal(
    "office_table_no_list",
    N_("该文件里没有找到清单：上面是连续的表头（至少三列），下面每行一条记录，至少留一行。"),
    N_(
        "申报表、绩效自评表等一个项目一张的表，请在项目的“录入单据”页打印，那里也可以上传自己的 Word 模板。"
        "如果这确实是清单，请补齐空着的表头后再上传。"
    ),
    422,
)
NO_TABLE = Refusal(
    "no_office_table", N_("该表格不存在，或已被删除。"), N_("请从报表页的“上级表格”重新进入。"), 404
)
TOO_MANY = Refusal(
    "too_many_office_tables",
    N_("每个辖区最多保存%(most)d张表格。"),
    N_("请先删除不再使用的表格。"),
    409,
)
SAME_NAME = Refusal(
    "office_table_same_name",
    N_("本辖区或上级已有同名的表格。"),
    N_("请直接使用那一张，或换一个名称，以免交错表。"),
    409,
)
TOO_LONG = Refusal(
    "office_table_too_long",
    N_("该表格将有%(rows)d行，超过%(most)d行的上限。"),
    N_("请按下级辖区分别下载。"),
    413,
)
FUTURE = Refusal("office_table_future", N_("该月份还没有到。"), N_("请选择本月或更早的月份。"), 422)
