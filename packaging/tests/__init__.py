"""The packages as an operator meets them. `./dev test packages` runs these."""
