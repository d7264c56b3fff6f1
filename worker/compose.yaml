# Everything for local work, for people who have Docker:
#
#   docker compose -f worker/compose.yaml up
#
# Temporal 7233 (web 8233), S3 9000 (console 9001), MLflow 5000. The worker's image is built from worker/Dockerfile.
# Credentials here are for machines that nobody else reaches.
services:
  temporal:
    image: temporalio/temporal:1.7.0
    command: ["server", "start-dev", "--ip", "0.0.0.0", "--db-filename", "/state/temporal.db",
              "--dynamic-config-value", "matching.useNewMatcher=true", "--dynamic-config-value", "matching.enableFairness=true"]
    user: "0"
    ports: ["127.0.0.1:7233:7233", "127.0.0.1:8233:8233"]
    volumes: ["temporal:/state"]

  s3:
    image: minio/minio:RELEASE.2025-09-07T16-13-09Z
    entrypoint: ["sh", "-c", "mkdir -p /data/flowcut && exec minio server /data --console-address :9001"]
    environment:
      MINIO_ROOT_USER: flowcut-dev
      MINIO_ROOT_PASSWORD: flowcut-dev-key
    ports: ["127.0.0.1:9000:9000", "127.0.0.1:9001:9001"]
    volumes: ["s3:/data"]

  mlflow:
    image: ghcr.io/mlflow/mlflow:v3.19.0
    command: ["mlflow", "server", "--host", "0.0.0.0", "--backend-store-uri", "sqlite:////state/mlflow.db",
              "--artifacts-destination", "/state/artifacts", "--allowed-hosts", "mlflow:5000,localhost:5000,127.0.0.1:5000"]
    environment:
      MLFLOW_DISABLE_TELEMETRY: "true"
    ports: ["127.0.0.1:5000:5000"]
    volumes: ["mlflow:/state"]

  worker:
    build: {context: .., dockerfile: worker/Dockerfile, target: cpu}
    # A folder for inputs and labels that you submit by the same path; root writes there whoever owns it.
    volumes: ["../out:/out"]
    user: "0"
    command: ["worker"]
    environment:
      TEMPORAL_ADDRESS: temporal:7233
      AWS_ACCESS_KEY_ID: flowcut-dev
      AWS_SECRET_ACCESS_KEY: flowcut-dev-key
      FLOWCUT_STORAGE_URI: s3://flowcut/artifacts
      FLOWCUT_STORAGE_ENDPOINT: http://s3:9000
      FLOWCUT_STORAGE_PATH_STYLE: "true"
      MLFLOW_TRACKING_URI: http://mlflow:5000
    # The worker ends when the service is not there yet, and is started again.
    restart: on-failure
    stop_grace_period: 40s
    depends_on: [temporal, s3]

volumes:
  temporal:
  s3:
  mlflow:
