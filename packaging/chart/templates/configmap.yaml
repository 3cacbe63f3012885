apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "bronzeward.metadata" . | nindent 2 }}
data:
  config.yaml: |
    {{- include "bronzeward.config" . | nindent 4 }}
