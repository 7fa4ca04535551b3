"""One folder per project (一项一档), as a PDF or a ZIP archive. Start with `contents.py`."""
