"""Independent verification of what was published, without trusting the server.

`evidence` builds evidence bundles, `verifying` checks them and `witnessing` cosigns the log. Start with
`verifying/command.py`.
"""
