{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "bronzeward.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "bronzeward.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  {{- with .Values.networkPolicy }}
  ingress:
    - from: {{ toJson .clients }}
      ports: [{port: api}]
    {{- with .monitoring }}
    - from: {{ toJson . }}
      ports: [{port: operations}]
    {{- end }}
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    {{- range $name, $peer := .peers }}
    # {{ $name }}
    - to: {{ toJson $peer.to }}
      ports: [{port: {{ $peer.port }}}]
    {{- end }}
  {{- end }}
{{- end }}
