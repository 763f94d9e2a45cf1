# Gives each server a DNS name. Servers must find each other before they are ready.
apiVersion: v1
kind: Service
{{ include "meridian.metadata" (list $ "-servers" "server") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "meridian.labels" (list $ "server") | nindent 4 }}
  ports:
    - {name: client, port: 7101}
    - {name: health, port: 8101}
---
apiVersion: v1
kind: Service
{{ include "meridian.metadata" (list $ "" "server") }}
spec:
  selector: {{- include "meridian.labels" (list $ "server") | nindent 4 }}
  ports:
    - {name: client, port: 7101}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "meridian.metadata" (list $ "-servers" "server") }}
spec:
  # Not maxUnavailable, for which Kubernetes ignores a StatefulSet while it has no pod.
  minAvailable: {{ sub .Values.servers 1 }}
  selector:
    matchLabels: {{- include "meridian.labels" (list $ "server") | nindent 6 }}
{{- range $i, $zone := .Values.zones }}
---
# One for each zone, because a server must know its zone for the cluster to spread each shard's replicas.
apiVersion: apps/v1
kind: StatefulSet
{{ include "meridian.metadata" (list $ (print "-server-" $zone) "server") }}
spec:
  serviceName: {{ $.Release.Name }}-servers
  replicas: {{ include "meridian.zoneSize" (list $ $i) }}
  podManagementPolicy: Parallel
  # A healthy server may still be catching up.
  minReadySeconds: 30
  # Rolling updates ignore the disruption budget, and would stop a server in every zone at once.
  {{- if eq $zone $.Values.updateZone }}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  {{- else }}
  updateStrategy: {type: OnDelete}
  {{- end }}
  selector:
    matchLabels: {{- include "meridian.labels" (list $ "server") | nindent 6 }}
      meridian-zone: {{ quote $zone }}
  template:
    metadata:
      labels: {{- include "meridian.labels" (list $ "server") | nindent 8 }}
        meridian-zone: {{ quote $zone }}
      annotations:
        checksum/settings: {{ toJson $.Values.server.settings | sha256sum | quote }}
        {{- with $.Values.server.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "meridian.pod" (list $ $.Values.server (print "server-" $zone)) | nindent 6 }}
        - name: config
          configMap: {name: {{ quote $.Release.Name }}}
        {{- include "meridian.healthToken" (list $ "server") | nindent 8 }}
        {{- with $.Values.server.storageKeySecret }}
        - name: storage-key
          secret: {secretName: {{ quote . }}, items: [{key: {{ quote $zone }}, path: key}], defaultMode: 0400}
        {{- end }}
      {{- with $.Values.zoneLabel }}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: {{ quote . }}, operator: In, values: [{{ quote $zone }}]}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "meridian.labels" (list $ "server") | nindent 14 }}
      containers:
        - name: server
          {{- include "meridian.container" (list $ $.Values.server.resources) | nindent 10 }}
            - {name: config, mountPath: /etc/meridian, readOnly: true}
            - {name: health, mountPath: /etc/health, readOnly: true}
            {{- if $.Values.server.storageKeySecret }}
            - {name: storage-key, mountPath: /etc/storage, readOnly: true}
            {{- end }}
            - {name: data, mountPath: /var/lib/meridian}
          args:
            - server
            - --config=/etc/meridian/$(POD_NAME).yaml
            - --data=/var/lib/meridian/data
            - --listen=0.0.0.0:7101
            - --advertise=$(POD_NAME).{{ include "meridian.serverDomain" $ }}:7101
            - --join={{ include "meridian.addresses" $ }}
            - --require-init # for an image of release 0.5.0
            - --replaces=auto
            - --tls=/etc/tls/tls
            - --health=0.0.0.0:8101
            - --health-tls
            - --health-token-file=/etc/health/token
            {{- if $.Values.server.storageKeySecret }}
            - --storage-key-file=/etc/storage/key
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            {{- with $.Values.server.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: client, containerPort: 7101}
            - {name: health, containerPort: 8101}
          readinessProbe:
            httpGet: {path: /healthz, port: health, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 4
          # Not /healthz, which fails without a majority: a restart would not help. The console's page needs no token.
          startupProbe:
            httpGet: {path: /console/, port: health, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 4
            failureThreshold: 360
          livenessProbe:
            httpGet: {path: /console/, port: health, scheme: HTTPS}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.server.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote $.Values.server.storage }}}
{{- end }}
