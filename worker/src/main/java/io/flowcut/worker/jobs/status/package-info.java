/**
 * How far a job is. {@link io.flowcut.worker.jobs.status.Jobs} lists, shows, pauses and cancels jobs by their ids, and
 * {@link io.flowcut.worker.jobs.status.StatusReader} asks one job once.
 */
package io.flowcut.worker.jobs.status;
