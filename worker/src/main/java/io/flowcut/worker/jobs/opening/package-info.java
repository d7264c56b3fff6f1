/**
 * Turns a request as its user wrote it into one that names everything. Each kind of job has one opener, and
 * {@link io.flowcut.worker.jobs.opening.Admission} takes the steps that all kinds share.
 */
package io.flowcut.worker.jobs.opening;
