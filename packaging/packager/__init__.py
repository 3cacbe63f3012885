"""Makes packages, archives, image and chart of programs that are built already."""
