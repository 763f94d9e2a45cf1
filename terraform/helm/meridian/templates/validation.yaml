{{- /* Refuses the invalid values that values.schema.json cannot describe. It creates no object. */}}
{{- $zones := .Values.zones }}
{{- $servers := int .Values.servers }}
{{- if lt (len $zones) (int .Values.replicas) }}
  {{- fail (printf "zones: %v replicas require as many zones: use --set 'zones={eu-west-1a,eu-west-1b,eu-west-1c}'" .Values.replicas) }}
{{- end }}
{{- if lt $servers (len $zones) }}
  {{- fail (printf "servers: expected at least %d, one for each zone" (len $zones)) }}
{{- end }}
{{- if and .Values.updateZone (not (has .Values.updateZone $zones)) }}
  {{- fail (printf "updateZone: expected one of %s" (join ", " $zones)) }}
{{- end }}
{{- range $zones }}
  {{- $name := printf "%s-server-%s" $.Release.Name . }}
  {{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $name) }}
    {{- fail (printf "%s must start with a letter, and have no dot and at most 52 characters: choose another release name" $name) }}
  {{- end }}
{{- end }}

{{- range list "cluster" "node" "data" "region" "join" "replaces" "require-init" "listen" "advertise" "health" "tls" "health-tls" "health-token-file" "storage-key-file" }}
  {{- if hasKey $.Values.server.settings . }}
    {{- fail (printf "server.settings: remove %s, which the chart sets" .) }}
  {{- end }}
{{- end }}

{{- $users := list "root" }}
{{- range .Values.initialUsers }}
  {{- if has .name $users }}
    {{- fail (printf "initialUsers: %s would be created twice: remove it" .name) }}
  {{- end }}
  {{- $users = append $users .name }}
{{- end }}

{{- with .Values.backup }}
  {{- if and .to .claim }}
    {{- fail "backup: set either to or claim, not both" }}
  {{- end }}
  {{- if and .unencrypted .keySecret }}
    {{- fail "backup: set either keySecret or unencrypted, not both" }}
  {{- end }}
  {{- if and .to (eq (empty .s3.credentialsSecret) (empty .s3.serviceAccount)) }}
    {{- fail "backup.s3: set either credentialsSecret or serviceAccount" }}
  {{- end }}
{{- end }}

{{- with (lookup "v1" "ConfigMap" .Release.Namespace .Release.Name).data }}
  {{- if not (deepEqual (get . "cluster.yaml" | fromYaml) (include "meridian.clusterFile" $ | fromYaml)) }}
    {{- fail "zones, replicas, shards and clusterDomain are fixed at installation: restore them, and use `meridian admin` to change shards" }}
  {{- end }}
  {{- if ne (get . "encrypted" | default "false") (empty $.Values.server.storageKeySecret | not | toString) }}
    {{- fail "server.storageKeySecret: whether volumes are encrypted is fixed at installation: restore it" }}
  {{- end }}
  {{- if not (lookup "v1" "Secret" $.Release.Namespace (print $.Release.Name "-health")) }}
    {{- fail (printf "the Secret %s-health is missing: repeat the secrets.sh command of the installation, or create it as the chart's README says" $.Release.Name) }}
  {{- end }}
  {{- /* Only a release that chart 0.5.0 has installed lacks the entry. */}}
  {{- $backup := $.Values.backup }}
  {{- if and (not (hasKey . "encrypted")) (or $backup.to $backup.claim) (not (or $backup.keySecret $backup.unencrypted)) }}
    {{- fail (printf "backup: backups are now encrypted by default. To continue the present ones, set backup.unencrypted=true. To encrypt, choose an empty location and set backup.keySecret=%s-backup-key" $.Release.Name) }}
  {{- end }}
  {{- if and (lt $servers (int .servers)) (ne $servers (int $.Values.retiredDownTo)) }}
    {{- fail (printf "servers: the cluster has %s. Drain and retire the last ones, then add --set retiredDownTo=%d" .servers $servers) }}
  {{- end }}
{{- end }}

{{- /* `init` checks only running servers, but the volume of a removed one may hold the last copy of a cluster. */}}
{{- if and .Values.init .Release.IsInstall }}
  {{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
    {{- if regexMatch (printf "^data-%s-server-.+-[1-9][0-9]*$" $.Release.Name) .metadata.name }}
      {{- fail (printf "init: the volume %s may hold a cluster: add --set init=false to use it, or delete its claim if it never held data" .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if hasKey .Values.gateway "postgresConventions" }}
  {{- fail "gateway.postgresConventions: since release 0.6.0 a gateway always has PostgreSQL's conventions, so remove this value" }}
{{- end }}
