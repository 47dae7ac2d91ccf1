# docs/kubernetes.md explains the Secrets and how to scale.

# The name of the resources, and their app label. Empty uses the release's name. Set it in a subchart.
fullnameOverride: ""

# Build the image from the Dockerfile, and push it to your registry.
image: walrus
imagePullSecrets: []

# Fewer than three nodes tolerate no failure and no restart.
replicas: 3

# Pod N has the node ID N + 1. A removed node's ID cannot be reused, so its pod needs a new one, such as {"3": 104}.
nodeIds: {}

storage:
  size: 100Gi
  # Empty selects the cluster's default.
  className: ""

resources:
  requests: {cpu: "1", memory: 1Gi}
  limits: {memory: 4Gi}

# Disable this only on a development cluster with fewer machines than pods.
onePodPerMachine: true
nodeSelector: {}
tolerations: []
serviceAccountName: ""
# Such as azure.workload.identity/use: "true"
podLabels: {}
podAnnotations: {}

# An upgrade fails while a pod is down, because it could stop a second one. Set this for an upgrade that repairs the pod.
upgradeWhileDegraded: false

zones:
  # Spreads the pods over the zones, and uses each pod's zone as its rack. Needs Kubernetes 1.35.
  enabled: false

tls:
  # A Secret with tls.crt, tls.key and ca.crt. Enables TLS on all ports.
  secretName: ""

auth:
  # A Secret with admin-password. Empty uses the Secret with the release's name, which `helm install` generates if it is missing.
  secretName: ""
  # Generates no password, and lets an existing cluster keep serving clients without a login.
  open: false

# For single sign-on. Pass its other flags, such as --token-issuer and --console-client-id, in extraArgs.
signIn:
  # A Secret whose key "client-secret" holds the secret of the console's OAuth client.
  secretName: ""
  # A Secret whose key "ca.crt" holds the identity provider's private CA. Empty trusts the public CAs.
  caSecretName: ""

external:
  # Gives each pod a LoadBalancer Service, which is advertised as POD.DOMAIN. Cannot be combined with auth.open.
  domain: ""
  port: 9094
  annotations: {}

tier:
  # s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX
  url: ""
  endpoint: ""
  # A Secret whose key "credentials" holds the credentials file. Empty uses the pod's identity.
  secretName: ""

schemaRegistry:
  enabled: true

serviceMonitor:
  enabled: false
  labels: {}
  # With logins: a Secret with the username and password of a user who may describe the cluster.
  secretName: ""

# Further flags and environment variables of the broker.
extraArgs: []
extraEnv: []
