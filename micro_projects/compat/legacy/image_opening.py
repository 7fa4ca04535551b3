"""Opening a picture in the calling process. The application itself uses `community.files.decoder_sandbox`."""

from __future__ import annotations

from typing import IO

from PIL import Image

from micro_projects.community.files import decoder, rules


def opened(stream: IO[bytes]) -> Image.Image:
    """Open a picture in the calling process, without any isolation."""
    image_format = rules.detect_image_format(stream.read(16)) or "JPEG"
    stream.seek(0)
    decoder.load_plugins(image_format)
    return Image.open(stream, formats=(image_format,))
