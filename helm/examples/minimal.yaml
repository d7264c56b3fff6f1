# A minimal installation: no service account, no network policy, no disruption budget, nothing registered by the release.
serviceAccount:
  create: false
networkPolicy:
  enabled: false
temporal:
  init:
    enabled: false
poolDefaults:
  podDisruptionBudget:
    enabled: false
  preStopSeconds: 0
  topologySpreadConstraints: []
  resources: {}
config:
  storage:
    uri: s3://bucket/flowcut
