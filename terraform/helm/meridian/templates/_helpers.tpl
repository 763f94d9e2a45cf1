{{/* The suffix of every Service's DNS name. */}}
{{- define "meridian.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The suffix of every server's DNS name. */}}
{{- define "meridian.serverDomain" -}}
{{ .Release.Name }}-servers.{{ include "meridian.domain" . }}
{{- end }}

{{/* The host of a zone's first server, which the cluster file lists. Takes (list $ ZONE). */}}
{{- define "meridian.founder" -}}
{{ (first .).Release.Name }}-server-{{ last . }}-0.{{ include "meridian.serverDomain" (first .) }}
{{- end }}

{{/* Any ready server, then the founders. The list does not depend on `servers`, so scaling restarts no pod. */}}
{{- define "meridian.addresses" -}}
{{ .Release.Name }}.{{ include "meridian.domain" . }}:7101
{{- range .Values.zones }},{{ include "meridian.founder" (list $ .) }}:7101{{ end }}
{{- end }}

{{/* The number of servers in a zone. Takes (list $ INDEX). */}}
{{- define "meridian.zoneSize" -}}
{{- $values := (first .).Values -}}
{{ len (untilStep (last .) (int $values.servers) (len $values.zones)) }}
{{- end }}

{{- define "meridian.clusterFile" -}}
cluster: {{ quote .Release.Name }}
nodes:
{{- range $i, $zone := .Values.zones }}
  - {id: {{ add1 $i }}, region: {{ quote $zone }}, host: {{ include "meridian.founder" (list $ $zone) }}, port: 7101}
{{- end }}
shards: {spread: {{ .Values.shards }}, replicas: {{ .Values.replicas }}}
{{- end }}

{{/* Takes (list $ COMPONENT). */}}
{{- define "meridian.labels" -}}
app.kubernetes.io/name: meridian
app.kubernetes.io/instance: {{ quote (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes (list $ NAME_SUFFIX COMPONENT). */}}
{{- define "meridian.metadata" -}}
metadata:
  name: {{ print (first .).Release.Name (index . 1) | quote }}
  namespace: {{ quote (first .).Release.Namespace }}
  labels: {{- include "meridian.labels" (list (first .) (last .)) | nindent 4 }}
{{- end }}

{{/* The common fields of pods. It ends with `volumes`, which the caller may continue.
     Takes (list $ COMPONENT_VALUES CERTIFICATE_HOLDER). */}}
{{- define "meridian.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson (first .).Values.image.pullSecrets }}
nodeSelector: {{ (index . 1).nodeSelector | default dict | toJson }}
tolerations: {{ (index . 1).tolerations | default list | toJson }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise every restart makes a server's private files accessible to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
volumes:
  - {name: tmp, emptyDir: {}}
  - name: tls
    secret: {secretName: {{ (first .).Release.Name }}-tls-{{ last . }}, defaultMode: 0400}
{{- end }}

{{/* The common fields of containers. It ends with `volumeMounts`, which the caller may continue.
     Takes (list $ RESOURCES), or (list $ IMAGE RESOURCES). */}}
{{- define "meridian.container" -}}
{{- $root := first . -}}
{{- $image := print $root.Values.image.repository ":" ($root.Values.image.tag | default $root.Chart.AppVersion) -}}
image: {{ eq (len .) 3 | ternary (index . 1) $image | quote }}
resources: {{ toJson (last .) }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  - {name: tls, mountPath: /etc/tls, readOnly: true}
{{- end }}

{{/* A volume with one entry of the Secret RELEASE-health. Takes (list $ ENTRY). */}}
{{- define "meridian.healthToken" -}}
- name: health
  secret: {secretName: {{ (first .).Release.Name }}-health, items: [{key: {{ last . }}, path: token}], defaultMode: 0400}
{{- end }}

{{/* The Secret whose entry `key` encrypts the backups, or nothing. */}}
{{- define "meridian.backupKey" -}}
{{- if not .Values.backup.unencrypted }}{{ .Values.backup.keySecret | default (print .Release.Name "-backup-key") }}{{ end }}
{{- end }}

{{/* The variables with which a command logs in. Takes (list $ USER). */}}
{{- define "meridian.login" -}}
- {name: MERIDIAN_USER, value: {{ quote (last .) }}}
- name: MERIDIAN_PASSWORD
  valueFrom:
    secretKeyRef: {name: {{ (first .).Release.Name }}-passwords, key: {{ quote (last .) }}}
{{- end }}

{{- define "meridian.etcdUrl" -}}
{{ .Values.gateway.etcdAdvertise | default (printf "https://%s-gateway.%s:2379" .Release.Name (include "meridian.domain" .)) }}
{{- end }}
