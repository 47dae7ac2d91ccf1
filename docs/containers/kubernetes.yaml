# Three nodes of Walrus:  kubectl apply -f kubernetes.yaml
# Clients in the cluster connect to walrus:8080. What the values are for: docs/operations.md, "Kubernetes".
apiVersion: v1
kind: Service
metadata:
  name: walrus
spec:
  selector: {app: walrus}
  ports:
    - {name: clients, port: 8080}
---
# Gives each pod a stable DNS name, even before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: walrus-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: walrus}
  ports:
    - {name: clients, port: 8080}
    - {name: nodes, port: 6000}
---
# Only Walrus pods reach the peer port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: walrus
spec:
  podSelector:
    matchLabels: {app: walrus}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: walrus}
      ports: [{port: 6000}]
    - ports: [{port: 8080}, {port: 8081}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: walrus
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: walrus}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: walrus
spec:
  replicas: 3
  serviceName: walrus-nodes
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app: walrus}
  template:
    metadata:
      # The usual annotation-based scrape job copies pod labels. `job` makes the series match the alert rules.
      labels: {app: walrus, job: walrus}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "8081"}
    spec:
      terminationGracePeriodSeconds: 45
      securityContext: {runAsNonRoot: true, runAsUser: 1654, fsGroup: 1654}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: walrus}
      containers:
        - name: walrus
          image: walrus # your registry's
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # To require logins, before the first start: kubectl create secret generic walrus --from-literal=admin-password=...
            - name: WALRUS_ADMIN_PASSWORD
              valueFrom: {secretKeyRef: {name: walrus, key: admin-password, optional: true}}
          command: [bash, -c]
          args:
            - |
              domain=walrus-nodes.$NAMESPACE.svc
              number=${HOSTNAME##*-}
              first="--initial-peer walrus-0.$domain:6000 --initial-peer walrus-1.$domain:6000 --initial-peer walrus-2.$domain:6000"
              [ "$number" -lt 3 ] || first="--join walrus-0.$domain:6000"
              exec walrus --data-dir /data --client-host 0.0.0.0 --http-host 0.0.0.0 --raft-host 0.0.0.0 \
                --node-id $((number + 1)) --raft-advertise-host "$HOSTNAME.$domain" --client-advertise-host "$HOSTNAME.$domain" $first
          ports:
            - {name: clients, containerPort: 8080}
            - {name: http, containerPort: 8081}
            - {name: nodes, containerPort: 6000}
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            failureThreshold: 6
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 4Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
