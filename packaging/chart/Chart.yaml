apiVersion: v2
name: bronzeward
description: Change control for Talos Linux machines
type: application
# Both are set by `./dev package`.
version: 0.0.0
appVersion: "0.0.0"
