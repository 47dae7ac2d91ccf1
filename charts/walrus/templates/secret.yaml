{{- $name := .Values.fullnameOverride | default .Release.Name }}
{{- if not (or .Values.auth.secretName .Values.auth.open (lookup "v1" "Secret" .Release.Namespace $name)) }}
{{- if .Release.IsUpgrade }}
{{- $open := "If this cluster serves clients without a login, set auth.open=true." }}
{{- fail (printf "The Secret %s does not exist. %s Otherwise create it with the key admin-password, or set auth.secretName." $name $open) }}
{{- end }}
# The cluster stores the first password, so no later run may replace it. As a hook, the Secret outlasts upgrades and an uninstall, like the
# volumes. Tools that use `helm template` cannot see that it exists: it is immutable, and Argo CD skips it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  annotations:
    helm.sh/hook: pre-install
    helm.sh/hook-delete-policy: hook-failed
    argocd.argoproj.io/hook: Skip
immutable: true
stringData:
  admin-password: {{ randAlphaNum 32 | quote }}
{{- end }}
