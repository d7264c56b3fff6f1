/**
 * A command's side of a job. {@link io.flowcut.worker.jobs.client.JobLauncher} starts a {@link io.flowcut.worker.jobs.client.Job}, waits for it, and
 * reads its result.
 */
package io.flowcut.worker.jobs.client;
