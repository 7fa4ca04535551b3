"""PDF documents, rendered with Typst.

Start with `documents.py`, which builds simple documents from blocks. `render.py` renders any print template.
"""
