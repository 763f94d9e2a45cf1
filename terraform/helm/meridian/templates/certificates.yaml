{{- /* Has cert-manager issue the same certificates as secrets.sh. */}}
{{- if .Values.tls.issuerRef }}
{{- $name := .Release.Name }}
{{- $domain := include "meridian.domain" . }}
{{- $gatewayHosts := concat (list (print $name "-gateway") (print $name "-gateway." $domain)) .Values.gateway.hosts }}
{{- $serverHosts := list $name (print $name "." $domain) (print "*." (include "meridian.serverDomain" .)) }}
{{- $holders := dict "client" (dict "role" "client/client") "gateway" (dict "role" "gateway/gateway" "hosts" $gatewayHosts) }}
{{- range .Values.zones }}
  {{- $_ := set $holders (print "server-" .) (dict "role" (print "node/" .) "hosts" $serverHosts) }}
{{- end }}
{{- range $holder, $certificate := $holders }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "meridian.metadata" (list $ (print "-" $holder) "certificate") }}
spec:
  secretName: {{ $name }}-tls-{{ $holder }}
  issuerRef: {{ toJson $.Values.tls.issuerRef }}
  privateKey: {algorithm: ECDSA}
  uris: ["meridian:{{ $name }}/{{ .role }}"]
  {{- if .hosts }}
  usages: [digital signature, client auth, server auth]
  dnsNames: {{ append .hosts "localhost" | toJson }}
  {{- else }}
  usages: [digital signature, client auth]
  {{- end }}
{{- end }}
{{- end }}
