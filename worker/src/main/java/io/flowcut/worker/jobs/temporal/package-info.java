/** What the Temporal service itself knows of a job: its executions, its history and its end. None of that needs a worker. */
package io.flowcut.worker.jobs.temporal;
