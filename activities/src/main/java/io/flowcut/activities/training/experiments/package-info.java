/**
 * Reports a training to MLflow. It logs parameters, metrics and artifacts, and registers the finished model.
 */
package io.flowcut.activities.training.experiments;
