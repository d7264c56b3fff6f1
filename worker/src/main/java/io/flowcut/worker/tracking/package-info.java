/**
 * Records labelling and assembly jobs as MLflow runs. A tracking server that is away does not stop a job.
 */
package io.flowcut.worker.tracking;
