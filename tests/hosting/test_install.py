"""The installer's checks and steps."""

import re
import string
import subprocess
import sys
import tomllib

import pytest

from config import from_environment
from micro_projects.ops.hosting.preflight import parse_domain
from micro_projects.ops.hosting.terminal import StepError
from support.code import ROOT
from support.rented_server import DOMAIN, RentedServer, install_server

PACKAGE = ROOT / "micro_projects/ops/hosting"
SOCKETS = "sl local_address rem_address st\n0: 00000000:{port:04X} 00000000:0000 {state}\n"


@pytest.mark.parametrize(
    ("typed", "domain"),
    [
        ("HTTPS://Projects.Example.cn/", "projects.example.cn"),
        ("ｅｘａｍｐｌｅ。ｃｎ", "example.cn"),
        ("例子.中国", "xn--fsqu00a.xn--fiqs8s"),
    ],
)
def test_domain_is_read_as_people_type_it(typed, domain):
    assert parse_domain(typed) == domain


@pytest.mark.parametrize(
    "typed",
    ["", "localhost", "192.0.2.2", "a.cn:8443", "a.cn/start", "-d.cn", "a b.cn", "a.cn\nX=1", "../a.cn"],
)
def test_anything_but_a_domain_is_refused(typed):
    with pytest.raises(StepError) as error:
        parse_domain(typed)
    assert error.value.code == "bad_domain"


def test_installed_site_has_production_settings_on_sqlite_and_prints_its_newest_code(tmp_path, capsys):
    server = install_server(tmp_path)
    given = {f"MICRO_PROJECTS_{name}": value for name, value in server.read_settings().items()}
    settings = from_environment(given)
    assert (settings.production, settings.workers, settings.base_url) == (True, 1, f"https://{DOMAIN}")
    assert settings.database_url.startswith("sqlite:")
    assert server.environment.stat().st_mode & 0o777 == 0o600
    assert (server.root / "usr/local/bin/micro-projects-server").stat().st_mode & 0o777 == 0o755
    output = capsys.readouterr().out
    assert "初始化码 VS9N-K4RN" in output
    assert f"https://{DOMAIN}/start and enter the setup code VS9N-K4RN" in output


@pytest.mark.parametrize(
    ("path", "text", "code"),
    [
        ("etc/nginx/sites-enabled/shop", "", "other_site"),
        ("www/server/panel/config", "", "other_site"),
        ("etc/micro-projects/environment", "", "other_site"),
        ("proc/net/tcp6", SOCKETS.format(port=443, state="0A"), "other_site"),
        ("proc/meminfo", "MemTotal: 900000 kB", "little_memory"),
    ],
)
def test_unsuitable_server_is_refused_unchanged(tmp_path, path, text, code):
    server = RentedServer(tmp_path)
    server.write_file(server.root / path, text)
    before = server.read_tree()
    assert server.run(f"install {DOMAIN}") == code
    assert server.run("restore") == code
    assert server.read_tree() == before
    assert server.calls == []


def test_ssh_and_closed_connections_are_no_other_site(tmp_path):
    server = RentedServer(tmp_path)
    server.write_file(server.root / "proc/net/tcp", SOCKETS.format(port=22, state="0A"))
    server.write_file(server.root / "proc/net/tcp6", SOCKETS.format(port=80, state="06"))
    assert server.run("install unknown.example.cn") == "no_dns"
    assert server.run(f"install {DOMAIN}") == ""


@pytest.mark.integration
@pytest.mark.essential
def test_installer_finishes_when_run_again_after_any_step_failed(tmp_path):
    reference = RentedServer(tmp_path / "reference")
    reference.run(f"install {DOMAIN}")
    failures = set()
    for number in range(1, len(reference.calls) + 1):
        server = RentedServer(tmp_path / str(number))
        server.fails = lambda call, server=server, number=number: len(server.calls) >= number
        failures.add(server.run(f"install {DOMAIN}"))
        server.fails = lambda call: False
        assert server.run(f"install {DOMAIN}") == ""
        assert server.read_tree().keys() == reference.read_tree().keys()
    assert failures == {"apt_failed", "no_certificate", "pip_failed", "program_failed"}


def test_repair_keeps_the_secret_other_settings_and_the_release(tmp_path):
    server = install_server(tmp_path)
    server.write_file(server.environment, server.environment.read_text() + "MICRO_PROJECTS_LOCALE=en\n")
    settings = server.read_settings()
    release = server.current.readlink()
    server.write_file(server.source / "requirements/run.txt", "newer")
    assert server.run(f"install {DOMAIN}") == ""
    assert server.read_settings() == settings
    assert server.current.readlink() == release


def test_installer_waits_while_the_package_lists_are_locked(tmp_path):
    server = RentedServer(tmp_path)

    def refuse_for(waits):
        is_locked = lambda call: call.endswith(" update") and server.calls.count("sleep 10") < waits  # noqa: E731
        return lambda call, _: "E: Could not get lock /var/lib/apt/lists/lock" if is_locked(call) else ""

    server.refuses = refuse_for(100)
    assert server.run(f"install {DOMAIN}") == "apt_failed"
    assert server.calls.count("sleep 10") == 60
    assert server.run(f"install {DOMAIN}") == ""


def test_mirror_without_https_serves_only_packages_with_hashes(tmp_path):
    def refuse(call, variables):
        is_from_mirror = " pip install " in call and "--no-deps" not in call and not variables
        is_ignored = is_from_mirror and "--trusted-host=mirror.invalid" not in call
        return "No matching distribution found" if is_ignored else ""

    server = RentedServer(tmp_path)
    server.pip_config = "global.index-url='http://mirror.invalid/simple'\n"
    server.refuses = refuse
    assert server.run(f"install {DOMAIN}") == ""
    server.write_file(
        server.environment, server.environment.read_text() + "MICRO_PROJECTS_SMS_PROVIDER=tencent"
    )
    assert server.run(f"install {DOMAIN}") == ""
    assert ["--require-hashes" in call for call in server.calls if "--trusted-host" in call] == [True]


@pytest.mark.parametrize("line", [f"install {DOMAIN}", "upgrade"])
def test_repair_and_upgrade_add_the_sms_package_with_build_isolation(tmp_path, line):
    server = install_server(tmp_path)
    server.write_file(
        server.environment, server.environment.read_text() + "MICRO_PROJECTS_SMS_PROVIDER=aliyun"
    )
    server.write_file(server.source / "requirements/run.txt", "newer")
    assert server.run(line) == ""
    [call] = [call for call in server.calls if "alibabacloud" in call]
    assert call.startswith(f"{server.current.readlink()}/bin/python -m pip install")
    assert "--no-build-isolation" not in call
    assert "tencent" not in call
    assert server.calls.index(call) < server.calls.index("systemctl restart micro-projects")


def test_site_in_use_moves_only_after_a_yes_and_with_its_new_certificate(tmp_path):
    server = install_server(tmp_path)
    server.found_council()
    assert server.run("install moved.example.cn", "no") == "not_confirmed"
    server.fails = lambda call: call.startswith("certbot")
    assert server.run("install moved.example.cn", "yes") == "no_certificate"
    assert server.read_settings()["BASE_URL"] == f"https://{DOMAIN}"
    assert (server.config / "certificate.pem").resolve().parent.name == DOMAIN
    server.fails = lambda call: False
    assert server.run("install moved.example.cn", "yes") == ""
    assert server.read_settings()["BASE_URL"] == "https://moved.example.cn"
    assert (server.config / "certificate.pem").resolve().parent.name == "moved.example.cn"
    assert server.calls.count("micro-projects log succeed --moved") == 1


@pytest.mark.parametrize(
    ("line", "code"),
    [
        ("", "usage"),
        ("install", "usage"),
        ("restore --day yesterday", "usage"),
        ("offsite", "not_installed"),
        ("upgrade", "not_installed"),
    ],
)
def test_misplaced_command_says_what_to_do(tmp_path, line, code):
    assert RentedServer(tmp_path).run(line) == code


def test_every_message_is_used_and_has_both_languages_with_the_same_facts():
    messages = tomllib.loads((PACKAGE / "messages.toml").read_text())
    source = "".join(path.read_text() for path in PACKAGE.glob("*.py"))
    named = set(re.findall(r'(?:StepError\(|_message\(|ask_question\(|failure=)\s*"(\w+)"', source))
    assert named <= messages.keys()
    assert [code for code in messages if f'"{code}"' not in source and not code.startswith("sheet_")] == []
    for code, texts in messages.items():
        chinese, english = (
            {part[1] for part in string.Formatter().parse(texts[key])} for key in ("zh", "en")
        )
        assert chinese - {None} == english - {None}, code
        assert re.search("[一-鿿]", texts["zh"]), code
        assert texts["en"].isascii() or texts["en"].endswith("…"), code


def test_installer_needs_no_dependency():
    subprocess.run(
        [sys.executable, "-S", "-c", "import micro_projects.ops.hosting.command"], cwd=ROOT, check=True
    )
