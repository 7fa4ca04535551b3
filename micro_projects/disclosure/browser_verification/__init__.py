"""The in-browser verification page that a printed notice's QR code opens.

It compares the paper with the public log and is also available as a standalone file. Start with `assets.py`.
"""
