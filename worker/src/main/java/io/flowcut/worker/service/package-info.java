/**
 * Connects to Temporal, embedded or remote, and runs the workers of the task queues. {@link
 * io.flowcut.worker.service.StandardPipeline} wires the activities together.
 */
package io.flowcut.worker.service;
