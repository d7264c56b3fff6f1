/**
 * Experiment tracking with an MLflow server. Events wait in an outbox on disk until the server has them, so that an
 * outage loses nothing. This module knows neither Temporal nor video.
 */
package io.flowcut.mlflow;
