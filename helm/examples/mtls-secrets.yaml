# Temporal by mTLS, encrypted payloads, S3 keys and MLflow: all credentials come from existing Secrets.
temporal:
  address: flowcut.a1b2c.tmprl.cloud:7233
  namespace: flowcut.a1b2c
  tls:
    enabled: true
    serverName: flowcut.a1b2c.tmprl.cloud
    existingSecret: temporal-client
payloadKeys:
  existingSecret: flowcut-payload-keys
s3:
  existingSecret: flowcut-s3
mlflow:
  trackingUri: http://mlflow.mlflow.svc:5000
  existingSecret: flowcut-mlflow
config:
  storage:
    uri: s3://flowcut/artifacts
    endpoint: http://minio.minio.svc:9000
    pathStyle: true
poolDefaults:
  autoscaling:
    type: keda
