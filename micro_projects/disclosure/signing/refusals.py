"""Errors for key rotation, witnesses and log succession."""

from micro_projects.kernel.refusal import N_, Refusal

NOT_SIGNED_YET = Refusal(
    "not_signed_yet", N_("该日志尚未签名，没有可更换的密钥。"), N_("请先启动签名程序，再更换密钥。")
)
ROTATING = Refusal(
    "rotating", N_("已有两把密钥同时使用。"), N_("请先用 log rotate --finish 停用旧密钥，再进行下一次更换。")
)
NOT_ROTATING = Refusal(
    "not_rotating", N_("当前没有正在进行的密钥更换。"), N_("请先用 log rotate 启用新密钥。")
)
KEY_NOT_USED = Refusal(
    "key_not_used",
    N_("新密钥尚未用于签名。"),
    N_("请待签名程序完成一次签名（通常在两秒内）后，再停用旧密钥。"),
)
KEY_NOT_WITNESSED = Refusal(
    "key_not_witnessed",
    N_("用新密钥签名的日志尚未经见证人确认。"),
    N_("请待至少一位见证人完成见证后，再停用旧密钥。"),
)
KEY_IS_HERE = Refusal(
    "key_is_here", N_("签名密钥未丢失，无需更换日志。"), N_("如需更换密钥，请使用 log rotate。")
)
NO_KEY_YET = Refusal(
    "no_key_yet",
    N_("该日志尚未签名，不存在密钥丢失的情况。"),
    N_("请先启动签名程序，以生成第一把密钥。"),
)
NOTHING_LOST = Refusal(
    "nothing_lost", N_("已签名的内容完整，无需更换日志。"), N_("请运行 doctor 查看签名中断的原因。")
)
NOT_ONLY_MOVED = Refusal(
    "not_only_moved",
    N_("原日志已无法签名，不能以更换网址为由接续。"),
    N_(
        "请运行 doctor 查看原因：密钥丢失的，请用 --lost-key；恢复了较早备份的，请用 --restored。两者均会采用新网址。"
    ),
)
NO_LOG_YET = Refusal("no_log_yet", N_("尚无公开日志。"), N_("请先建立辖区，再进行此操作。"))
BAD_WITNESS = Refusal(
    "bad_witness",
    N_("该行不是有效的见证人公钥：%(why)s"),
    N_("请向见证人索取包含“名称+编号+公钥”的完整一行文本。"),
    422,
)
WITNESS_KNOWN = Refusal(
    "witness_known", N_("已存在名称或公钥相同的见证人。"), N_("请用 log witness list 查看。")
)
BAD_COSIGNATURE = Refusal(
    "bad_cosignature",
    N_("该行不是有效的见证签名：%(why)s"),
    N_("请对已签名的检查点进行见证，并提交整行内容。"),
    422,
)
