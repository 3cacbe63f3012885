apiVersion: v1
kind: Service
metadata:
  {{- include "bronzeward.metadata" . | nindent 2 }}
spec:
  selector:
    {{- include "bronzeward.selector" . | nindent 4 }}
  ports:
    - {name: api, port: {{ .Values.listen.api }}, targetPort: api}
    - {name: operations, port: {{ .Values.listen.operations }}, targetPort: operations}
