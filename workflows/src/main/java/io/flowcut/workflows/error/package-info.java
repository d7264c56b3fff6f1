/**
 * The types of failure and their retry policies. {@link io.flowcut.workflows.error.ErrorType} alone decides what is
 * retried.
 */
package io.flowcut.workflows.error;
