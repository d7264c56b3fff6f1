# Videos, artifacts and labels on a disk that all workers mount at /data, in place of S3. The claim `flowcut-data` is yours to
# make; workers on several nodes need one that is ReadWriteMany, such as NFS, and that the user 65532 may write.
config:
  storage:
    uri: /data/store
poolDefaults:
  extraVolumes:
    - name: data
      persistentVolumeClaim:
        claimName: flowcut-data
  extraVolumeMounts:
    - name: data
      mountPath: /data
