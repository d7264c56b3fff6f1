/**
 * Prometheus metrics, OpenTelemetry traces and the health endpoints of a worker. They observe steps, storage, the
 * process and its GPUs.
 */
package io.flowcut.worker.observability;
