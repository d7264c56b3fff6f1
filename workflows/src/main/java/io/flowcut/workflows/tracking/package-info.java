/** Follows a job from the outside, so that MLflow learns of its progress and its end although no command watches it. */
package io.flowcut.workflows.tracking;
