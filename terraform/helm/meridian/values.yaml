image:
  repository: meridian
  tag: "" # default: the chart's appVersion
  pullSecrets: [] # [{name: registry}]

# These four are fixed at installation. Each zone is a region of the cluster.
zones: [] # required: [eu-west-1a, eu-west-1b, eu-west-1c]
replicas: 3 # of each shard; at most one per zone
shards: 6 # initially
clusterDomain: cluster.local

# The node label whose values are the zones. With "", pods run anywhere: for trials only.
zoneLabel: topology.kubernetes.io/zone

# Assigned to the zones in turn; at least one for each.
servers: 3
# To lower `servers`, drain and retire the last ones, and repeat the new number here.
retiredDownTo: 0
# The only zone whose servers restart to take a new image or new settings.
updateZone: ""

# Whether `helm install` creates the cluster and its users. An upgrade never does.
init: true
# Created at installation, after root. Passwords come from the Secret RELEASE-passwords.
initialUsers: [] # [{name: app, write: [sql, cart/], read: [price/]}, {name: ops, admin: true}]

tls:
  # Lets cert-manager issue the certificates: {kind: Issuer, name: my-ca}. Otherwise use secrets.sh.
  issuerRef: {}

server:
  storage: 100Gi
  storageClass: "" # default: the cluster's
  # Fixed at installation: a Secret with an entry for each zone, whose key encrypts the data of that zone's servers.
  storageKeySecret: "" # secrets.sh creates RELEASE-storage-keys
  settings: {} # further keys of each server's file: {log-format: json, tuning: {snapshots: 10m}}
  resources: # the heap is half of the memory limit
    requests: {cpu: 1, memory: 4Gi}
    limits: {memory: 4Gi}
  # `gateway` and `backup` accept these four too.
  env: []
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []

gateway:
  count: 2
  readCommitted: false # --read-committed; otherwise applications must retry serialization failures
  etcd: false # whether to serve the etcd API at port 2379
  etcdAdvertise: "" # the URL that its member list reports; default: that of the Service
  # How long a stopping gateway accepts connections, while Kubernetes removes it from the Service.
  shutdownDelaySeconds: 5 # 0 for an image of release 0.4.0, which lacks the option
  serviceType: ClusterIP
  hosts: [] # further DNS names for the certificate that cert-manager issues
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}

backup:
  # Either of these two enables the backup service.
  to: "" # s3://BUCKET/PREFIX
  claim: "" # an existing PersistentVolumeClaim
  every: 1d
  retain: 7d
  user: root # an administrator whose password is in RELEASE-passwords
  keySecret: "" # a Secret whose entry `key` encrypts the backups; default: RELEASE-backup-key
  unencrypted: false # whether to write backups without a key
  s3:
    region: ""
    endpoint: ""
    # S3 requires either of these two.
    credentialsSecret: "" # a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
    serviceAccount: "" # an existing ServiceAccount with a role at AWS
  resources:
    requests: {cpu: 250m, memory: 2Gi}
    limits: {memory: 2Gi}
