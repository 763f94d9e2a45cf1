{{- if .Values.gateway.count }}
apiVersion: v1
kind: Service
{{ include "meridian.metadata" (list $ "-gateway" "gateway") }}
spec:
  type: {{ .Values.gateway.serviceType }}
  selector: {{- include "meridian.labels" (list $ "gateway") | nindent 4 }}
  ports:
    - {name: postgres, port: 5432}
    - {name: https, port: 6101}
    {{- if .Values.gateway.etcd }}
    - {name: etcd, port: 2379}
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "meridian.metadata" (list $ "-gateway" "gateway") }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "meridian.labels" (list $ "gateway") | nindent 6 }}
---
apiVersion: apps/v1
kind: Deployment
{{ include "meridian.metadata" (list $ "-gateway" "gateway") }}
spec:
  replicas: {{ .Values.gateway.count }}
  selector:
    matchLabels: {{- include "meridian.labels" (list $ "gateway") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "meridian.labels" (list $ "gateway") | nindent 8 }}
      annotations: {{ .Values.gateway.podAnnotations | default dict | toJson }}
    spec:
      {{- include "meridian.pod" (list $ .Values.gateway "gateway") | nindent 6 }}
        {{- include "meridian.healthToken" (list $ "gateway") | nindent 8 }}
      # After the delay, running requests get 5 seconds.
      terminationGracePeriodSeconds: {{ add .Values.gateway.shutdownDelaySeconds 25 }}
      topologySpreadConstraints:
        - topologyKey: {{ .Values.zoneLabel | default "kubernetes.io/hostname" | quote }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "meridian.labels" (list $ "gateway") | nindent 14 }}
      containers:
        - name: gateway
          {{- include "meridian.container" (list $ .Values.gateway.resources) | nindent 10 }}
            - {name: health, mountPath: /etc/health, readOnly: true}
          args:
            - gateway
            - --connect={{ include "meridian.addresses" . }}
            - --tls=/etc/tls/tls
            - --postgres=0.0.0.0:5432
            - --http=0.0.0.0:6101
            {{- if .Values.gateway.etcd }}
            - --etcd=0.0.0.0:2379
            - --etcd-advertise={{ include "meridian.etcdUrl" . }}
            {{- end }}
            - --health=0.0.0.0:8101
            {{- with .Values.gateway.shutdownDelaySeconds }}
            - --shutdown-delay={{ . }}s
            {{- end }}
            {{- if .Values.gateway.readCommitted }}
            - --read-committed
            {{- end }}
          env:
            # Not an argument, which an image of release 0.5.0 would refuse.
            - {name: MERIDIAN_HEALTH_TOKEN_FILE, value: /etc/health/token}
            {{- with .Values.gateway.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: postgres, containerPort: 5432}
            - {name: https, containerPort: 6101}
            {{- if .Values.gateway.etcd }}
            - {name: etcd, containerPort: 2379}
            {{- end }}
            - {name: health, containerPort: 8101}
          readinessProbe:
            httpGet: {path: /readyz, port: health}
            periodSeconds: 5
            timeoutSeconds: 4
          livenessProbe:
            httpGet: {path: /healthz, port: health}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
{{- end }}
