# The chart's defaults: one pool that does everything on CPUs.
config:
  storage:
    uri: s3://flowcut/artifacts # Name a bucket of your own.
