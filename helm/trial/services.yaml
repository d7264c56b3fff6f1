# What the chart needs on an empty cluster, to try it: Temporal's development server, which has no authentication and forgets its
# jobs when it restarts, and a disk for the workers of one node.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: temporal
spec:
  selector:
    matchLabels: {app: temporal}
  template:
    metadata:
      labels: {app: temporal}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: temporal
          image: temporalio/temporal:1.7.0
          args: [server, start-dev, --ip, 0.0.0.0,
                 --dynamic-config-value, matching.useNewMatcher=true, --dynamic-config-value, matching.enableFairness=true]
          readinessProbe:
            tcpSocket: {port: 7233}
            periodSeconds: 2
          resources:
            requests: {cpu: 100m, memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
---
apiVersion: v1
kind: Service
metadata:
  name: temporal
spec:
  clusterIP: None
  selector: {app: temporal}
  ports:
    - {name: grpc, port: 7233}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: flowcut-data
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 10Gi}
