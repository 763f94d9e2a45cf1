{{- if and .Values.init .Release.IsInstall }}
{{- $init := list "init" "--ignore-unreachable" "--timeout=30m" "--until=$(INIT_UNTIL)" }}
{{- /* A further server may hold the last copy of a cluster. */}}
{{- range $i, $zone := .Values.zones }}
  {{- range untilStep 1 (int (include "meridian.zoneSize" (list $ $i))) 1 }}
    {{- $init = append $init (printf "--await-empty=%s-server-%s-%d.%s:7101" $.Release.Name $zone . (include "meridian.serverDomain" $)) }}
  {{- end }}
{{- end }}
{{- $steps := list (dict "name" "cluster" "args" $init) }}
{{- $steps = append $steps (dict "name" "root" "args" (list "init-users" "--if-absent" "--password-file=/etc/passwords/root")) }}
{{- range $i, $user := .Values.initialUsers }}
  {{- $args := list "admin" "user" "add" .name "--once" (print "--password-file=/etc/passwords/" .name) }}
  {{- if .admin }}{{ $args = append $args "--admin" }}{{ end }}
  {{- range $right := list "read" "write" }}
    {{- /* Kubernetes expands $(NAME) and $$ in arguments. */}}
    {{- range index $user $right }}{{ $args = append $args (printf "--%s=%s" $right (replace "$" "$$" .)) }}{{ end }}
  {{- end }}
  {{- $steps = append $steps (dict "name" (print "user-" $i) "args" $args "logsIn" true) }}
{{- end }}
{{- $resources := dict "requests" (dict "cpu" "100m" "memory" "512Mi") "limits" (dict "memory" "512Mi") }}
# Not a hook: `helm install --wait` runs those after the pods are ready, and the pods wait for this Job.
apiVersion: batch/v1
kind: Job
{{ include "meridian.metadata" (list $ "-init" "init") }}
spec:
  backoffLimit: 20
  template:
    metadata:
      labels: {{- include "meridian.labels" (list $ "init") | nindent 8 }}
    spec:
      {{- include "meridian.pod" (list $ .Values.server "client") | nindent 6 }}
        - name: passwords
          secret: {secretName: {{ .Release.Name }}-passwords, defaultMode: 0400}
      # The image has no shell, so each step is a container. A replacement pod repeats them all, and so
      # does a rollback to the first revision: --once keeps that from adding a removed user again.
      restartPolicy: OnFailure
      {{- range $field, $containers := dict "initContainers" (initial $steps) "containers" (list (last $steps)) }}
      {{ $field }}:
        {{- range $containers }}
        - name: {{ .name }}
          {{- include "meridian.container" (list $ $resources) | nindent 10 }}
            - {name: passwords, mountPath: /etc/passwords, readOnly: true}
          args: {{- toYaml .args | nindent 12 }}
            - --at=https://{{ include "meridian.founder" (list $ (first $.Values.zones)) }}:8101
          env:
            - {name: MERIDIAN_TLS, value: /etc/tls/tls}
            - name: MERIDIAN_HEALTH_TOKEN
              valueFrom:
                secretKeyRef: {name: {{ $.Release.Name }}-health, key: server}
            {{- if eq .name "cluster" }}
            # A rollback, or a tool that applies `helm template`, can run this Job after all volumes are lost.
            - name: INIT_UNTIL
              valueFrom:
                secretKeyRef: {name: {{ $.Release.Name }}-init, key: until}
            {{- end }}
            {{- if .logsIn }}{{ include "meridian.login" (list $ "root") | nindent 12 }}{{ end }}
        {{- end }}
      {{- end }}
{{- end }}
