apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "bronzeward.metadata" . | nindent 2 }}
