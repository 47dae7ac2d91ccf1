{{- if and .Values.zones.enabled (semverCompare "<1.34.3-0" .Capabilities.KubeVersion.Version) }}
{{- fail "zones.enabled needs Kubernetes 1.35, or 1.34.3 with the feature gate PodTopologyLabelsAdmission." }}
{{- end }}
{{- if and .Values.external.domain .Values.auth.open }}
{{- fail "external.domain would expose a cluster without logins. Require logins, and unset auth.open." }}
{{- end }}
{{- if and (or .Values.tier.endpoint .Values.tier.secretName) (not .Values.tier.url) }}
{{- fail "tier.endpoint and tier.secretName need tier.url." }}
{{- end }}
{{- if and .Values.serviceMonitor.enabled (or (not .Values.auth.open) .Values.serviceMonitor.secretName) }}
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
{{- if pick (.Values.podLabels | default dict) "app" "job" }}
{{- fail "podLabels cannot set app or job, which the Services and the alert rules select." }}
{{- end }}
{{- /*
With podManagementPolicy Parallel, a rollout starts at the last pod, and ignores both the earlier pods and the disruption budget.
It waits for each pod that it has replaced, so the risk is a ready pod that follows one that is down.
*/}}
{{- $name := .Values.fullnameOverride | default .Release.Name }}
{{- if and .Release.IsUpgrade (not .Values.upgradeWhileDegraded) }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 }}
{{- $down := "" }}
{{- range until (min $running .Values.replicas | int) }}
{{- $podName := printf "%s-%d" $name . }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $podName }}
{{- $isReady := false }}
{{- range dig "status" "conditions" list $pod }}
{{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp)) }}
{{- end }}
{{- if not $isReady }}
{{- $down = $podName }}
{{- else if $down }}
{{- fail (printf "%s is not ready, and an upgrade could also stop %s. Repair it first, or set upgradeWhileDegraded." $down $podName) }}
{{- end }}
{{- end }}
{{- end }}
