"""Set up and look after one council's rented Debian server (docs/admin/server.md).

Start with `command.py`. This package runs as root, and before any dependency is installed, so it imports only the
standard library and the kernel. `files/` is copied to the server, together with `deploy/`.
"""
