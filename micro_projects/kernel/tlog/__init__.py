"""Transparency log formats: Merkle tree, signed notes, checkpoints, tiles and cosignatures.

These are pure implementations of RFC 6962 and the C2SP specifications. Start with `merkle.py`, then `note.py`.
"""
