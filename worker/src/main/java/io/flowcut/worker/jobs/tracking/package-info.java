/**
 * Keeps a job's MLflow run and its claim up to date while it runs, and settles both when it has ended. What a run holds is the subject of the package
 * {@code experiments}.
 */
package io.flowcut.worker.jobs.tracking;
