"""Word forms that are filled from a project and its papers, to be printed and signed.

Our forms in `standard/` and an office's own are the same kind of file: `cleaning` admits it and `filling` fills it.
"""
