"""Tests share an application unless a setting that is built into it differs."""

from dataclasses import fields, replace

from micro_projects.app import create_app
from micro_projects.settings import Settings
from support import application


def test_an_application_is_reused_with_other_message_channels(app, settings, clock):
    with_sms = replace(settings, sms_url="http://127.0.0.1/sms")
    assert application.reuse_app(with_sms, clock) is app
    assert app.extensions["settings"] is with_sms


def test_every_setting_that_the_factory_reads_is_listed(settings, clock):
    values, read = {field.name: getattr(settings, field.name) for field in fields(settings)}, set()

    class RecordingSettings(Settings):
        def __getattribute__(self, name):
            read.add(name)
            return super().__getattribute__(name)

    create_app(RecordingSettings(**values), clock)
    assert read & values.keys() == {*application.BUILT_IN_SETTINGS, "home", "database_url"}
