"""Tencent COS accepts the bucket only in the host name."""

import socket
from dataclasses import replace

import pytest
from werkzeug import Request, Response

from micro_projects.community.files.storage_backends import Bucket
from support.providers import serve

TOKEN = "a" * 24


def build_bucket(settings, endpoint, addressing):
    keys = {"storage_key": "k", "storage_secret": "s"}
    return Bucket(
        "s3://files-125", replace(settings, storage_endpoint=endpoint, storage_addressing=addressing, **keys)
    )


def test_virtual_host_addressing_works_where_path_style_is_refused(settings, monkeypatch):
    objects, resolve = {}, socket.getaddrinfo
    monkeypatch.setattr(
        socket, "getaddrinfo", lambda host, *rest, **more: resolve("127.0.0.1", *rest, **more)
    )

    @Request.application
    def cos(request):
        if not request.host.startswith("files-125."):
            error = "<Error><Code>PathStyleDomainForbidden</Code><Message>path style</Message></Error>"
            return Response(error, 403, content_type="application/xml")
        return Response(objects.setdefault(request.path, request.data), headers={"ETag": '"1"'})

    with serve(cos) as url:
        endpoint = url.replace("127.0.0.1", "localhost")
        bucket = build_bucket(settings, endpoint, "virtual")
        bucket.write(TOKEN, {"document": b"text"})
        assert bucket.read(TOKEN, "document") == b"text"
        with pytest.raises(OSError, match="path style"):
            build_bucket(settings, endpoint, "auto").read(TOKEN, "document")


@pytest.mark.parametrize(
    ("addressing", "start"), [("auto", "https://files-125.cos."), ("path", "https://cos.")]
)
def test_tencent_cos_endpoint_defaults_to_virtual_host_addressing(settings, addressing, start):
    bucket = build_bucket(settings, "https://cos.ap-guangzhou.myqcloud.com", addressing)
    # The region is configured, so signing a URL makes no request.
    assert bucket._client.presigned_get_object(bucket.name, "part").startswith(start)
