/**
 * Runs a job from the client's side. {@link io.flowcut.worker.run.Job} opens storage and service, submits the workflow,
 * follows its progress and publishes the outputs.
 */
package io.flowcut.worker.run;
