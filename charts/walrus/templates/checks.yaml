{{- if and .Values.zones.enabled (semverCompare "<1.34.3-0" .Capabilities.KubeVersion.Version) }}
{{- fail "zones.enabled needs Kubernetes 1.35, or 1.34.3 with the feature gate PodTopologyLabelsAdmission." }}
{{- end }}
{{- if and .Values.external.domain (not .Values.auth.secretName) }}
{{- fail "external.domain would expose a cluster without logins. Set auth.secretName." }}
{{- end }}
{{- if and (or .Values.tier.endpoint .Values.tier.secretName) (not .Values.tier.url) }}
{{- fail "tier.endpoint and tier.secretName need tier.url." }}
{{- end }}
{{- if and .Values.serviceMonitor.enabled (or .Values.auth.secretName .Values.serviceMonitor.secretName) }}
{{- if not (and .Values.tls.secretName .Values.serviceMonitor.secretName) }}
{{- fail "With logins, /metrics needs a password over TLS. Set tls.secretName and serviceMonitor.secretName." }}
{{- end }}
{{- end }}
{{- $ids := list }}
{{- range until (int .Values.replicas) }}
{{- $id := get ($.Values.nodeIds | default dict) (toString .) | default (add1 .) | int }}
{{- if has $id $ids }}
{{- fail (printf "nodeIds: two pods have the node ID %d. Give each pod its own." $id) }}
{{- end }}
{{- $ids = append $ids $id }}
{{- end }}
