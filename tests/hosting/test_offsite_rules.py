"""Which settings leave the server, and which storage is accepted."""

import dataclasses
import io
import re
import sys

import pytest

from config import Settings, from_environment
from micro_projects.ops.hosting import settings_file
from micro_projects.ops.hosting.repository import Sheet, parse_address, run_restic
from micro_projects.ops.hosting.terminal import StepError
from support.rented_server import RentedServer, install_server


@pytest.mark.parametrize(
    ("typed", "address"),
    [
        ("liuyin.oss-cn-shenzhen.aliyuncs.com", "https://oss-cn-shenzhen.aliyuncs.com/liuyin"),
        ("https://a-125.cos.ap-guangzhou.myqcloud.com/x/", "https://cos.ap-guangzhou.myqcloud.com/a-125/x"),
        ("https：//s3.example.cn:9000/bucket", "https://s3.example.cn:9000/bucket"),
        ("sftp://nas.example.cn", "sftp://nas.example.cn"),
        ("a.s3.oss-cn-hangzhou-internal.aliyuncs.com", "https://s3.oss-cn-hangzhou-internal.aliyuncs.com/a"),
        ("https://s3.oss-cn-hangzhou.aliyuncs.com/a/b", "https://s3.oss-cn-hangzhou.aliyuncs.com/a/b"),
    ],
)
def test_storage_address_is_read_as_consoles_show_it(typed, address):
    assert parse_address(typed) == address
    assert parse_address(address) == address


@pytest.mark.parametrize(
    "typed",
    [
        "/mnt/backup",
        "https://s3.example.cn",
        "sftp://me@nas.example.cn/a",
        "sftp://-oX/a",
        "https://a.cn:99999/b",
    ],
)
def test_unusable_storage_address_is_refused(typed):
    with pytest.raises(StepError) as error:
        parse_address(typed)
    assert error.value.code == "bad_address"


@pytest.mark.parametrize(
    ("answers", "code"),
    [
        (("sftp://council.example.cn/backups", "root", "secret"), "same_server"),
        (("sftp://nas.example.cn", "me -oX"), "bad_account"),
        (("sftp://nas.example.cn",), "no_answer"),
        (
            ("a.cos.obs.example.invalid", "key", "secret"),
            "bad_address",
        ),  # its sheet would name another bucket
    ],
)
def test_unusable_storage_is_refused_before_it_is_contacted(tmp_path, answers, code):
    server = install_server(tmp_path)
    server.fails = lambda call: call.startswith("restic")
    assert server.run("offsite", *answers) == code
    assert not server.sheet.exists()


@pytest.mark.parametrize(
    ("host", "options"),
    [
        ("cos.ap-guangzhou.invalid", ["bucket-lookup=dns", "region=ap-guangzhou"]),
        ("oss-cn-shenzhen-internal.invalid", ["bucket-lookup=dns", "region=oss-cn-shenzhen"]),
        ("s3.oss-cn-hangzhou-internal.invalid", ["bucket-lookup=dns", "region=oss-cn-hangzhou"]),
        ("obs.cn-north-4.invalid", ["bucket-lookup=dns", "region=cn-north-4"]),
        ("oss-backup.invalid", ["bucket-lookup=auto"]),
    ],
)
def test_region_is_taken_from_a_providers_host_name(tmp_path, host, options):
    server = RentedServer(tmp_path)
    server.fails = lambda call: True
    with pytest.raises(StepError):
        run_restic(server, Sheet(f"https://{host}/bucket", "key", "secret", "words"), "init")
    assert re.findall(r"--option=s3\.(\S+)", server.calls[-1]) == options


@pytest.mark.parametrize(
    ("typed", "code", "is_forgotten"),
    [("yes", "wrong_credentials", True), ("no", "not_confirmed", False), ("", "no_answer", False)],
)
def test_changed_sftp_host_key_is_forgotten_only_after_a_yes(
    tmp_path, monkeypatch, capsys, typed, code, is_forgotten
):
    server = RentedServer(tmp_path)
    forget = f"ssh-keygen -f {server.scratch}/known_hosts -R [nas.invalid]:2222"

    def refuse(call, _):
        if forget in server.calls:
            return "" if call == forget else "me@nas.invalid: Permission denied (password)."
        warning = "WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!\nThe fingerprint is\nSHA256:n3w+K/ey."
        return warning if call.startswith("ssh ") else "Fatal: unable to start the sftp session"

    server.refuses = refuse
    monkeypatch.setattr(sys, "stdin", io.StringIO(typed))
    with pytest.raises(StepError) as error:
        run_restic(server, Sheet("sftp://nas.invalid:2222/copies", "me", "secret", "words"), "init")
    assert (error.value.code, forget in server.calls) == (code, is_forgotten)
    assert "SHA256:n3w+K/ey" in capsys.readouterr().out


def test_no_credential_is_sent_nor_any_unknown_setting():
    names = [field.name.upper() for field in dataclasses.fields(Settings)]
    sent = settings_file.select_sendable(dict.fromkeys([*names, "MISSPELT"], "value"))
    credentials = [
        name for name in names if re.search("SECRET|KEY|TOKEN|PASSWORD|ROBOTS|(SMTP|SMS|DATABASE)_URL", name)
    ]
    assert len(credentials) > 10
    assert [name for name in [*credentials, "MISSPELT"] if sent.get(name)] == []
    assert sent["STAFF_NETWORKS"] == "value"


def test_restored_settings_start_a_server_and_name_what_is_missing():
    live = {
        "BASE_URL": "https://a.example.cn",
        "STAFF_NETWORKS": "10.8.0.0/16, 192.0.2.7",
        "SMTP_URL": "smtps://post:hidden@mail.example.cn",
        "MAIL_FROM": "Council <a@example.cn>",
    }
    sent = settings_file.select_sendable(live)
    text = settings_file.restore_settings("MICRO_PROJECTS_SECRET_KEY=new\n", sent)
    restored = settings_file.parse_settings(text)
    settings = from_environment({f"MICRO_PROJECTS_{name}": value for name, value in restored.items()})
    assert (settings.secret_key, len(settings.staff_networks), settings.channels) == ("new", 2, frozenset())
    assert settings_file.list_incomplete(sent) == ["SMTP_URL", "MAIL_FROM"]
    assert '# MICRO_PROJECTS_MAIL_FROM="Council <a@example.cn>"' in text


def test_tampered_copy_cannot_choose_the_secret_or_add_lines():
    sent = {"SECRET_KEY": "known", "LOCALE": "zh\nPATH=/x", "X\nPATH": "/x", "MAIL_FROM": "a\nPATH=/x"}
    text = settings_file.restore_settings("MICRO_PROJECTS_SECRET_KEY=new\n", sent)
    assert settings_file.parse_settings(text)["SECRET_KEY"] == "new"
    assert not re.search("^PATH", text, re.M)


def test_settings_are_read_as_systemd_reads_them():
    lines = ["A=one two ", "B='a\nb'", r'C="a\$b\"c"', "D=a\\\nb", "E=", "A=later"]
    text = "# MICRO_PROJECTS_F=no\n" + "\n".join(f"MICRO_PROJECTS_{line}" for line in lines)
    expected = {"A": "later", "B": "a\nb", "C": 'a$b"c', "D": "ab", "E": ""}
    assert settings_file.parse_settings(text) == expected
    changed = settings_file.change_settings(text, {"B": 'say "$x"'})
    assert settings_file.parse_settings(changed) == expected | {"B": 'say "$x"'}
