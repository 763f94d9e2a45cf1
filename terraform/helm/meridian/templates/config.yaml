apiVersion: v1
kind: ConfigMap
{{ include "meridian.metadata" (list $ "" "server") }}
data:
  # Lets the next upgrade detect a scale-in.
  servers: {{ quote .Values.servers }}
  # Lets the next upgrade detect that the volumes would get or lose a key.
  encrypted: {{ empty .Values.server.storageKeySecret | not | quote }}
  # The argument with which the hook in rollback.yaml succeeds.
  rollback-to-{{ .Values.servers }}-servers: --version
  cluster.yaml: | {{- include "meridian.clusterFile" . | nindent 4 }}
  # A file for each pod. The first of a zone is in the cluster file, and the others join.
  {{- range $i, $zone := .Values.zones }}
  {{- range $ordinal := until (include "meridian.zoneSize" (list $ $i) | int) }}
  {{ $.Release.Name }}-server-{{ $zone }}-{{ $ordinal }}.yaml: |
    {{- if eq $ordinal 0 }}
    cluster: cluster.yaml
    node: {{ add1 $i }}
    {{- else }}
    region: {{ quote $zone }}
    {{- end }}
    {{- with $.Values.server.settings }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- end }}
  {{- end }}
