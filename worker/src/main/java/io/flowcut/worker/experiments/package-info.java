/**
 * Records labelling and assembly jobs, and evaluations of labels, as MLflow runs. A tracking server that is away does not stop a
 * job. Models of MLflow's registry are fetched here before a job starts.
 */
package io.flowcut.worker.experiments;
