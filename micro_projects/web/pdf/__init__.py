"""PDF documents, rendered with Typst."""
