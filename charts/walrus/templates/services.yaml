{{- $name := .Values.fullnameOverride | default .Release.Name -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  selector: {app: {{ $name }}}
  ports:
    - {name: clients, port: 8080}
    - {name: http, port: 8081}
---
# Gives each pod a stable DNS name, even before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  # The alert rules select the job "walrus".
  labels: {app: {{ $name }}, job: walrus}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ $name }}}
  ports:
    - {name: clients, port: 8080}
    - {name: http, port: 8081}
    - {name: nodes, port: 6000}
{{- if .Values.external.domain }}
{{- range until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $name . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}-external
  {{- $host := dict "external-dns.alpha.kubernetes.io/hostname" (printf "%s.%s" $pod $.Values.external.domain) }}
  annotations: {{ merge $host $.Values.external.annotations | toJson }}
spec:
  type: LoadBalancer
  # A pod leads partitions while it copies its replicas back.
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $pod }}}
  ports:
    - {name: external, port: {{ $.Values.external.port }}, targetPort: external}
{{- end }}
{{- end }}
