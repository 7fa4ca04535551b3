"""Messages for the verification script (static/js/checking) and its two pages, by key.

`title_<step>` and `proves_<step>` name a step and what it proves; `is_<outcome>` is its result; `verdict_<verdict>`
is the overall result; `value_<label>` labels a value in an expanded step.
"""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

ANSWERS = {
    "checking": N_("正在核对，请稍等……"),
    "verdict_same": N_("内容一致，未被改动。"),
    "verdict_same_more": N_(
        "公示单二维码记录的内容与公开日志中的本条记录完全一致。自打印以来，日志原有条目均未被改写。"
    ),
    "verdict_different": N_("内容不一致！"),
    "verdict_different_more": N_("请查看下方标有“不符”的步骤。"),
    "verdict_undecided": N_("暂时无法得出结论。"),
    "verdict_undecided_more": N_("未发现不符，但有%(n)s个步骤未能核对。请稍后重试，或改用其他方式核对。"),
    "verdict_noPaper": N_("未扫描公示单上的二维码，无法判断公示单与日志是否一致。"),
    "verdict_noPaper_more": N_(
        "仅核对了服务器提供的记录，未发现矛盾。如需与公示单比对，请用手机扫描公示单上的二维码打开本页。"
    ),
    "verdict_broken": N_("二维码识别不完整。"),
    "verdict_broken_more": N_("网址中“#”之后的部分不完整。请抚平纸张后重新扫描。"),
    "whatToDo": N_("请拍下该公示单，记录时间和地点，并向社区工作人员或街道、区里的审计员反映。"),
    "colon": N_("："),
    "original": N_("公开日志里的原文"),
    "compare": N_("本页无法识别纸面文字。请您对照上方原文，确认公示单上的内容和数字是否一致。"),
    "stepsTitle": N_("核对步骤"),
    "stepsHint": N_("点击任一步骤，可查看其证明的内容和所用数值。"),
    "provesLabel": N_("本步骤仅能证明："),
    "state_good": N_("相符"),
    "state_bad": N_("不符"),
    "state_open": N_("本页无法核对"),
    "state_waiting": N_("待核对"),
    "succeeded": N_("本日志（%(log)s）的后续记录已转至%(next)s，原有内容仍可按此方式核对。"),
    "redaction": N_("遮盖的依据：公开日志%(log)s第%(n)s条"),
    "ground_personal": N_("含个人信息"),
    "ground_statute": N_("内容违反具体法律条款"),
    "ground_court": N_("法院裁判"),
    "office_officer": N_("街道"),
    "office_district": N_("区级部门"),
    "by_browser": N_("浏览器自带的 Ed25519"),
    "by_page": N_("本页自带的 Ed25519（浏览器不支持该算法）"),
}

STEPS = {
    "title_paper_content": N_("公示单内容与日志一致"),
    "proves_paper_content": N_("公示单二维码中的校验值与公开日志中本条记录的内容校验值一致。"),
    "title_parts": N_("各部分均未被改动"),
    "proves_parts": N_(
        "文字、数据和照片分别加入随机数后，算出的校验值与清单一致。证据包中的网页和账簿也与本条记录一致。"
    ),
    "title_content": N_("清单未被改动"),
    "proves_content": N_("清单的校验值与条目中的内容校验值一致。"),
    "title_entry": N_("条目格式规范"),
    "proves_entry": N_("本条目采用唯一的规范格式，不会产生歧义。"),
    "title_leaf": N_("条目与日志的叶节点一致"),
    "proves_leaf": N_("根据条目算出的校验值与证明中的叶节点（该条目在日志中的校验值）一致。"),
    "title_included": N_("条目已记入日志"),
    "proves_included": N_("按证明逐层计算，结果与整份日志的校验值一致，说明本条目已记入日志，且位置未变。"),
    "title_signed": N_("检查点已用日志密钥签名"),
    "proves_signed": N_("日志的校验值和条目数已由日志私钥的持有方签名。"),
    "title_paper_key": N_("签名密钥与公示单一致"),
    "proves_paper_key": N_(
        "用于验证签名的公钥，其校验值与公示单二维码中的一致，说明该公钥并非服务器临时生成。"
    ),
    "title_paper_log": N_("打印后日志未被改写"),
    "proves_paper_log": N_("当前日志的开头部分与打印时的日志一致，日志未被回退或替换。"),
    "title_witnessed": N_("已由外部见证人确认"),
    "proves_witnessed": N_("见证人当时看到的是同一份日志。"),
}

OUTCOMES = {
    "is_sameContent": N_("两个校验值完全一致。"),
    "is_otherContent": N_("公示单与本条日志的校验值不一致，两者内容不同。"),
    "is_partsHold": N_("共%(n)s部分，全部相符。"),
    "is_partsChanged": N_("共%(n)s个部分，其中%(bad)s个不符。"),
    "is_partsOpen": N_("共%(n)s个部分，其中%(open)s个无法在本页核对。"),
    "is_partsWithheld": N_("有%(withheld)s个部分已遮盖，无法查看；其余部分均相符。"),
    "is_partHolds": N_("算出的校验值与清单一致。"),
    "is_partChanged": N_("内容与清单中的校验值不符，已被改动。"),
    "is_partMissing": N_("清单列有该部分，但未提供其内容。"),
    "is_partExtra": N_("该部分未列入清单，属于多余内容。"),
    "is_partWithheld": N_("该部分已按规定遮盖，无法查看和核对，其校验值仍保留在清单中。"),
    "is_partMasked": N_("该部分有文字被隐藏。替代副本已签名，但其措辞无法与原文比对。"),
    "is_partWithheldElsewhere": N_(
        "该部分缺失。另一份日志记载其已被遮盖，但这张公示单未印有该日志的公钥。请对照新张贴的公示核对公钥校验值。"
    ),
    "is_partGone": N_("该部分缺失，已签名的日志中也没有相应的遮盖记录，不能视为按规定遮盖。"),
    "is_partUnaccounted": N_("该部分缺失，所选文件中没有相应的遮盖记录，无法核对。"),
    "is_readableHolds": N_(
        "该文件中有关本条记录的文字和数字均见于签名原文。其他内容未经核对，请用核对程序逐字比对。"
    ),
    "is_readableOther": N_("证据包中这份供阅读的文件已被改动，有关本条记录的内容与签名原文不一致。"),
    "is_contentHolds": N_("算出的校验值与条目一致。"),
    "is_contentChanged": N_("清单的校验值与条目不一致，清单或条目已被改动。"),
    "is_canonical": N_("条目符合规定格式。"),
    "is_notCanonical": N_("条目格式不规范，可能已被改动。"),
    "is_leafHolds": N_("算出的校验值与日志记载的校验值一致。"),
    "is_leafChanged": N_("条目的校验值与日志记载的不一致，条目已被改动或替换。"),
    "is_isIncluded": N_("本条目位于日志前%(n)s条之内，且位置正确。"),
    "is_notIncluded": N_("按证明算出的结果与已签名的日志校验值不符，说明本条目不在日志的相应位置。"),
    "is_notYetSigned": N_("本条记录刚刚公开，尚未签名。请稍等几秒再核对。"),
    "is_neverSigned": N_("该日志停用前未对本条记录签名，今后也不会补签。请使用证据包和核对程序核对。"),
    "is_isSigned": N_("签名有效。"),
    "is_notSigned": N_("所有签名均与日志的公钥不符。"),
    "is_wrongSignature": N_("%(name)s 的签名无效：所签内容已被改动，或签名出自他人。"),
    "is_otherLog": N_("该检查点（日志的签名记录）属于另一份日志：%(origin)s"),
    "is_sameKey": N_("公钥校验值一致。"),
    "is_keyFromServer": N_("公钥由服务器提供，没有公示单可供比对。"),
    "is_otherKey": N_("签名公钥与公示单上的不一致。"),
    "is_keyNotGiven": N_("签名公钥与公示单上的不一致，此处也没有新旧密钥的交接证明。请用新张贴的公示核对。"),
    "is_keyReplaced": N_("公示单上印的是日志的旧公钥。打印后每次更换公钥，均已用更换前的密钥签名确认。"),
    "is_logOnlyGrew": N_("打印时日志有%(then)s条，现有%(now)s条，原有条目均未改动。"),
    "is_logForked": N_("当前日志的开头部分与打印时不一致，日志已被改写或替换。"),
    "is_logShorter": N_("打印时日志已有%(then)s条，而当前获取的日志仅有%(now)s条，属于旧版本。"),
    "is_paperTooEarly": N_("公示单显示，打印时日志仅有%(then)s条，尚无本条记录。"),
    "is_isWitnessed": N_("%(known)s位见证人的签名有效，时间见下。"),
    "is_witnessesUnknown": N_("已有%(n)s位见证人签名，但缺少其公钥，无法核对。"),
    "is_witnessesTold": N_(
        "%(told)s位见证人的签名与服务器提供的公钥相符，时间见下。因公钥并非由您直接向见证人索取，此结果不能作为依据。"
    ),
    "is_notWitnessed": N_("该检查点（日志的签名记录）尚无见证人签名。"),
    "is_witnessWrong": N_("有见证人的签名无效。"),
    "is_noPaper": N_("未扫描公示单上的二维码，无法比对。"),
    "is_brokenPaper": N_("二维码识别不完整，无法比对。"),
    "is_removed": N_("日志已有%(n)s条，但服务器未找到本条记录，记录可能已被删除。"),
    "is_noEntry": N_("服务器未找到本条记录。"),
    "is_otherEntry": N_("获取的记录与待核对的记录不是同一条。"),
    "is_unreadable": N_("数据格式有误，无法读取。"),
    "is_absent": N_("服务器未找到核对所需的数据：%(path)s"),
    "is_unreachable": N_("未能获取数据：网络未连接或服务器无响应。"),
    "is_notGiven": N_("所选文件缺少本步骤所需的数据。"),
    "is_noCrypto": N_("当前浏览器无法在本页计算校验值（通常是因为网址不以 https 开头）。"),
    "is_rests": N_("须先完成前面的步骤，才能核对本步骤。"),
    "is_stopped": N_("核对已中断：%(why)s"),
}

VALUES = {
    "value_onPaper": N_("公示单上的值"),
    "value_inLog": N_("日志中的值"),
    "value_computed": N_("本页计算值"),
    "value_inEntry": N_("条目中的值"),
    "value_inProof": N_("证明中的值"),
    "value_inManifest": N_("清单中的值"),
    "value_manifest": N_("清单原文"),
    "value_entry": N_("条目原文"),
    "value_salt": N_("盐值（随机数）"),
    "value_ground": N_("遮盖的理由和依据"),
    "value_offices": N_("决定遮盖的两个部门"),
    "value_root": N_("日志根校验值"),
    "value_proof": N_("证明路径（由近及远）"),
    "value_checkpoint": N_("检查点原文"),
    "value_key": N_("公钥"),
    "value_keyUsed": N_("签名公钥的校验值"),
    "value_signature": N_("签名"),
    "value_checkedBy": N_("签名验证方式"),
    "value_paperSize": N_("打印时的条目数"),
    "value_paperRoot": N_("打印时的根校验值"),
    "value_size": N_("当前条目数"),
    "value_witness": N_("见证人和时间"),
    "value_witnessUnknown": N_("见证人和时间（未核对）"),
}

AROUND = {
    "title": N_("纸质公示与公开日志是否一致？"),
    "notBegun": N_("核对尚未开始。如长时间没有变化，说明当前浏览器无法运行核对程序，请改用下方的其他办法。"),
    "noScript": N_("浏览器已禁用脚本（JavaScript），本页无法核对。请改用下方的其他办法。"),
    "otherWays": N_("其他核对办法"),
    "limitsTitle": N_("本页核对的作用与局限"),
    "limit_server": N_(
        "如本页由发布公示的服务器提供，可用于发现差错，但无法防范运营方故意造假，因为本页也可能被伪造。"
    ),
    "limit_elsewhere": N_(
        "为防范此类造假，请使用保存在您手机上或其他位置的核对文件副本。公示单上印有该文件的校验值，可供比对。"
    ),
    "limit_paper": N_(
        "二维码也可能被调换，指向其他网站，请确认地址栏显示的是公示单位的网址。本页无法识别纸面文字，"
        "请您自行对照原文。"
    ),
    "limit_truth": N_("核对只能证明内容公开后未被改动，不能证明内容本身正确。如认为有误，您可以提出异议。"),
}

ALONE = {
    "alone_lede": N_(
        "本核对文件可保存后离线使用，不依赖任何网站。请使用公示单二维码中的网址或已保存的证据包进行核对。"
    ),
    "alone_address": N_("公示单二维码中的网址"),
    "alone_address_hint": N_("请用手机扫码并复制完整网址，包括“#”之后的部分。"),
    "alone_no_address": N_("请填写公示二维码中的网址，网址中应含有“/v/”。"),
    "alone_files": N_("已保存的证据包（.zip）或其中的文件"),
    "alone_files_hint": N_("选择文件后，仅使用所选文件核对，不会联网。也可将文件拖到此处。已读取文件数："),
    "alone_folder": N_("或选择解压后的文件夹"),
    "alone_entry": N_("待核对条目（无二维码网址时使用）"),
    "alone_witnesses": N_("见证人公钥（每行一个，选填）"),
    "alone_begin": N_("开始核对"),
}

WORDS: dict[str, str] = {**ANSWERS, **STEPS, **OUTCOMES, **VALUES, **AROUND, **ALONE}
"""Chinese message ids by key. The English comes from the catalogue."""
FOR_THE_SCRIPT = (*ANSWERS, *STEPS, *OUTCOMES, *VALUES)
