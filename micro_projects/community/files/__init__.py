"""Uploaded photos and documents: validation, re-encoding, storage and serving.

Start with `uploads.py`, which validates and stores an upload before the transaction, then `actions.py`, which
attaches it to a subject. `forms.py` has the upload fields, and `storage_backends.py` the directory and S3 backends.
"""
