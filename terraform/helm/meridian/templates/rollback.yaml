{{- $resources := dict "requests" (dict "cpu" "100m" "memory" "256Mi") "limits" (dict "memory" "256Mi") }}
# Refuses a rollback that changes `servers`, which could stop an undrained server in every zone at once.
# A rollback renders nothing, so validation.yaml cannot. Helm runs the stored hook of the target revision
# before it changes any object, and the hook thus reads the ConfigMap of the running revision.
apiVersion: batch/v1
kind: Job
{{ include "meridian.metadata" (list $ "-same-server-count" "rollback") }}
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels: {{- include "meridian.labels" (list $ "rollback") | nindent 8 }}
    spec:
      {{- include "meridian.pod" (list $ .Values.server "client") | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: check
          {{- include "meridian.container" (list $ $resources) | nindent 10 }}
          # The image has no shell. Without the key, Kubernetes passes this text on, which is not a command.
          args: ["$(USE_HELM_UPGRADE_TO_CHANGE_SERVERS)"]
          env:
            - name: USE_HELM_UPGRADE_TO_CHANGE_SERVERS
              valueFrom:
                configMapKeyRef: {name: {{ quote .Release.Name }}, key: rollback-to-{{ .Values.servers }}-servers, optional: true}
