{{- define "bronzeward.name" -}}
{{- ternary .Release.Name (printf "%s-bronzeward" .Release.Name) (contains "bronzeward" .Release.Name) | trunc 63 | trimSuffix "-" -}}
{{- end }}

{{- define "bronzeward.selector" -}}
app.kubernetes.io/name: bronzeward
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "bronzeward.metadata" -}}
name: {{ include "bronzeward.name" . }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "bronzeward.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* What follows from the image and the pod. */}}
{{- define "bronzeward.given" -}}
listen: "{{ .Values.listen.address }}:{{ .Values.listen.api }}"
operations:
  listen: "{{ .Values.listen.address }}:{{ .Values.listen.operations }}"
database:
  passwordFile: /run/bronzeward/secrets/database
renderer:
  programs:
    v1.12: /usr/lib/bronzeward/renderer-worker-v1.12
    v1.13: /usr/lib/bronzeward/renderer-worker
    v1.14: /usr/lib/bronzeward/renderer-worker-v1.14
{{- if not .Values.config.provider.auth }}
provider:
  {{- range list "ingestion" "compiler" "executor" "metadata" }}
  {{ . }}TokenFile: /run/bronzeward/secrets/{{ . }}
  {{- end }}
{{- end }}
ingestion:
  instance: {{ include "bronzeward.name" . }}
execution:
  instance: {{ include "bronzeward.name" . }}
{{- end }}

{{- define "bronzeward.config" -}}
{{- mergeOverwrite (include "bronzeward.given" . | fromYaml) .Values.config | toYaml -}}
{{- end }}

{{/* What all containers have in common. */}}
{{- define "bronzeward.container" -}}
{{- with .Values.image -}}
image: "{{ .repository }}:{{ .tag | default $.Chart.AppVersion }}{{ with .digest }}@{{ . }}{{ end }}"
imagePullPolicy: {{ .pullPolicy }}
{{- end }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
resources: {{ toJson .Values.resources }}
volumeMounts:
  - {name: config, mountPath: /etc/bronzeward, readOnly: true}
  - {name: secrets, mountPath: /run/bronzeward/secrets, readOnly: true}
  {{- if .Values.authoritiesConfigMap }}
  - {name: authorities, mountPath: /run/bronzeward/authorities, readOnly: true}
  {{- end }}
{{- end }}
