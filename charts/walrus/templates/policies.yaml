{{- $name := .Values.fullnameOverride | default .Release.Name -}}
# Only Walrus pods reach the peer port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
spec:
  podSelector:
    matchLabels: {app: {{ $name }}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: {{ $name }}}
      ports: [{port: 6000}]
    - ports: [{port: 8080}, {port: 8081}{{ if .Values.external.domain }}, {port: 9094}{{ end }}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  # Do not add unhealthyPodEvictionPolicy: AlwaysAllow. One of several unready pods can have the last replica of a segment.
  maxUnavailable: 1
  selector:
    matchLabels: {app: {{ $name }}}
