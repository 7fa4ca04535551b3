"""Signing of the public log: keys, checkpoints, witnesses and successor logs.

A checkpoint (or "head") is a signed log size and Merkle root. Start with `signer.py`; `keys.py` manages the private
key directory and `tlog_views.py` serves the public API.
"""
