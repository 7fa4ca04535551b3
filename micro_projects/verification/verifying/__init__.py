"""The `micro-projects verify` command, which checks published data without trusting the server.

It needs no web framework or database, so it also runs from a bundle's `verifier/` folder. Start with `command.py`;
`reading` opens a ZIP, folder or URL, and `checks` has one module per check.
"""
