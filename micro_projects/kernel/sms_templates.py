"""The SMS templates that an operator submits for approval. The settings are validated against their names.

They meet both providers' rules: no links, no user text, and no variable longer than six characters.
"""

TEMPLATES = {
    "code": "您的民生微实事验证码是${code}，10分钟内有效，请勿告诉他人。",  # zh only
    "activation": "您的民生微实事账号可以设置密码了，请在${date}前打开登录页，选择短信登录。",  # zh only
    "news": "您在民生微实事有新消息，请登录查看，或到社区服务窗口查询。",  # zh only
    "proposing": "您所在社区正在征集民生微实事，${date}的${time}截止，可登录或到窗口提出。",  # zh only
    "voting": "您所在社区的民生微实事投票已开始，${date}的${time}截止，请登录或到窗口了解。",  # zh only
    "closing": "您所在社区的民生微实事投票将于${date}的${time}截止，还没有投的请抓紧。",  # zh only
    "result": "您所在社区的民生微实事入选项目已公布，如有异议，请在公示期内提出。",  # zh only
    "changed": "民生微实事的投票或会议安排有变，请尽快登录查看，或询问社区服务窗口。",  # zh only
    "meeting": "民生微实事会议定于${date}的${time}举行，地点和议题请登录查看或询问社区。",  # zh only
    "deadline": "与您有关的民生微实事事项将于${date}的${time}截止，请登录或到窗口查询。",  # zh only
    "alert": "有人以您或您家的名义办理了民生微实事业务，如不知情，请马上联系居务监督委员会。",  # zh only
}
REQUIRED = ("code", "activation", "news")
"""``news`` stands in for any other template that is not approved yet."""
