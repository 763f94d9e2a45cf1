{{- $backup := .Values.backup }}
{{- $key := include "meridian.backupKey" . }}
{{- if or $backup.to $backup.claim }}
apiVersion: apps/v1
kind: Deployment
{{ include "meridian.metadata" (list $ "-backup" "backup") }}
spec:
  replicas: 1
  # A new pod on another machine cannot mount the claim while the old one runs.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "meridian.labels" (list $ "backup") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "meridian.labels" (list $ "backup") | nindent 8 }}
      annotations: {{ $backup.podAnnotations | default dict | toJson }}
    spec:
      {{- include "meridian.pod" (list $ $backup "client") | nindent 6 }}
        {{- with $backup.claim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
        {{- with $key }}
        - name: key
          secret: {secretName: {{ quote . }}, defaultMode: 0400}
        {{- end }}
      {{- with $backup.s3.serviceAccount }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: backup
          {{- include "meridian.container" (list $ $backup.resources) | nindent 10 }}
            {{- if $backup.claim }}
            - {name: backups, mountPath: /var/backups}
            {{- end }}
            {{- if $key }}
            - {name: key, mountPath: /etc/backup, readOnly: true}
            {{- end }}
          args:
            - backup
            - --connect={{ include "meridian.addresses" . }}
            - --tls=/etc/tls/tls
            - {{ print "--to=" ($backup.to | default (print "/var/backups/" .Release.Name)) | replace "$" "$$" | quote }}
            - --every={{ $backup.every }}
            - --retain={{ $backup.retain }}
            {{- if $key }}
            - --key-file=/etc/backup/key
            {{- end }}
            {{- with $backup.s3.region }}
            - {{ print "--s3-region=" . | quote }}
            {{- end }}
            {{- with $backup.s3.endpoint }}
            - {{ print "--s3-endpoint=" . | quote }}
            {{- end }}
            {{- if $backup.s3.serviceAccount }}
            - --s3-machine-role
            {{- end }}
          env: {{- include "meridian.login" (list $ $backup.user) | nindent 12 }}
            {{- with $backup.env }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with $backup.s3.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
{{- end }}
