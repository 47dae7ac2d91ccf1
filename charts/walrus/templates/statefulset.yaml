{{- $name := .Values.fullnameOverride | default .Release.Name }}
{{- /* `helm upgrade --reuse-values` from an older chart has no signIn. */}}
{{- $signIn := .Values.signIn | default dict }}
{{- $domain := printf "%s-nodes.$(NAMESPACE).svc" $name -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # The first node is not ready until the others run.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata:
      # The usual annotation-based scrape job copies pod labels. `job` makes the series match the alert rules.
      labels: {app: {{ $name }}, job: walrus{{ range $key, $value := .Values.podLabels }}, {{ quote $key }}: {{ quote $value }}{{ end }}}
      {{- $scrape := .Values.serviceMonitor.enabled | ternary dict (dict "prometheus.io/scrape" "true" "prometheus.io/port" "8081") }}
      {{- with mergeOverwrite $scrape (.Values.podAnnotations | default dict) }}
      annotations:
        {{- range $key, $value := . }}
        {{ $key }}: {{ quote $value }}
        {{- end }}
      {{- end }}
    spec:
      terminationGracePeriodSeconds: 45
      enableServiceLinks: false
      automountServiceAccountToken: false
      {{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "serviceAccountName" "tolerations" }}
      {{- with $value }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- if .Values.onePodPerMachine }}
      # Losing one machine must leave a majority.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: {{ $name }}}
      {{- end }}
      {{- if .Values.zones.enabled }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app: {{ $name }}}
      {{- end }}
      containers:
        - name: walrus
          image: {{ quote .Values.image }}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: WALRUS_ADMIN_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: {{ .Values.auth.secretName | default $name | quote }}
                  key: admin-password
                  optional: {{ and (empty .Values.auth.secretName) (not (empty .Values.auth.open)) }}
            {{- if .Values.auth.open }}
            - name: WALRUS_ALLOW_OPEN_ACCESS
              value: "true"
            {{- end }}
            {{- if .Values.zones.enabled }}
            - name: WALRUS_RACK
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          command:
            - bash
            - -c
            - |
              {{- if .Values.zones.enabled }}
              : "${WALRUS_RACK:?the pod has no zone label. Enable the feature gate PodTopologyLabelsAdmission, or unset zones.enabled}"
              {{- end }}
              ordinal=${POD##*-}
              id=$((ordinal + 1))
              {{- range $ordinal, $id := .Values.nodeIds }}
              [ "$ordinal" != {{ int $ordinal }} ] || id={{ int $id }}
              {{- end }}
              exec walrus --node-id "$id" "$@"
            - walrus
          args:
            - --data-dir=/data
            - --client-host=0.0.0.0
            - --http-host=0.0.0.0
            - --raft-host=0.0.0.0
            - --raft-advertise-host=$(POD).{{ $domain }}
            - --client-advertise-host=$(POD).{{ $domain }}
            {{- /* Further pods join through these, so scaling above three restarts no pod. */}}
            {{- range until (min 3 .Values.replicas | int) }}
            - --initial-peer={{ $name }}-{{ . }}.{{ $domain }}:6000
            {{- end }}
            - --schema-registry={{ ternary "on" "off" .Values.schemaRegistry.enabled }}
            - --http-allowed-host={{ $name }},{{ $name }}.$(NAMESPACE),{{ $name }}.$(NAMESPACE).svc,{{ $name }}.$(NAMESPACE).svc.cluster.local
            {{- if .Values.tls.secretName }}
            - --certs-dir=/etc/walrus/tls
            {{- end }}
            {{- if $signIn.secretName }}
            - --console-client-secret-file=/etc/walrus/sign-in/client-secret
            {{- end }}
            {{- if $signIn.caSecretName }}
            - --token-ca=/etc/walrus/token-ca/ca.crt
            {{- end }}
            {{- with .Values.external.domain }}
            - --listener=external://0.0.0.0:9094
            - --advertised-listener=external://$(POD).{{ . }}:{{ $.Values.external.port }}
            {{- end }}
            {{- with .Values.tier }}
            {{- if .url }}
            - {{ printf "--tier=%s" .url | quote }}
            - --tier-credentials={{ empty .secretName | ternary "default" "/etc/walrus/tier/credentials" }}
            {{- end }}
            {{- if .endpoint }}
            - {{ printf "--tier-endpoint=%s" .endpoint | quote }}
            {{- end }}
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: clients, containerPort: 8080}
            - {name: http, containerPort: 8081}
            - {name: nodes, containerPort: 6000}
            {{- if .Values.external.domain }}
            - {name: external, containerPort: 9094}
            {{- end }}
          # Passes once the pod has its replicas back. Until then, the disruption budget protects the other pods.
          readinessProbe:
            httpGet: {path: "/readyz?replicas", port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          # Not /readyz: a restart does not help a node that cannot reach a majority.
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            failureThreshold: 6
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            {{- if .Values.tls.secretName }}
            - {name: tls, mountPath: /etc/walrus/tls, readOnly: true}
            {{- end }}
            {{- if .Values.tier.secretName }}
            - {name: tier, mountPath: /etc/walrus/tier, readOnly: true}
            {{- end }}
            {{- if $signIn.secretName }}
            - {name: sign-in, mountPath: /etc/walrus/sign-in, readOnly: true}
            {{- end }}
            {{- if $signIn.caSecretName }}
            - {name: token-ca, mountPath: /etc/walrus/token-ca, readOnly: true}
            {{- end }}
      {{- /* No emptyDir, not even for /tmp: kubectl drain rejects a pod that has one. */}}
      {{- if or .Values.tls.secretName .Values.tier.secretName $signIn.secretName $signIn.caSecretName }}
      volumes:
        {{- with .Values.tls.secretName }}
        - name: tls
          secret:
            secretName: {{ quote . }}
            items: [{key: tls.crt, path: node.crt}, {key: tls.key, path: node.key}, {key: ca.crt, path: ca.crt}]
        {{- end }}
        {{- with .Values.tier.secretName }}
        - name: tier
          secret:
            secretName: {{ quote . }}
            items: [{key: credentials, path: credentials}]
        {{- end }}
        {{- with $signIn.secretName }}
        - name: sign-in
          secret:
            secretName: {{ quote . }}
            items: [{key: client-secret, path: client-secret}]
        {{- end }}
        {{- with $signIn.caSecretName }}
        - name: token-ca
          secret:
            secretName: {{ quote . }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote .Values.storage.size }}
