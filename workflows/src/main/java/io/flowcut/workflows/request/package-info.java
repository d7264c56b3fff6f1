/**
 * Implements the public workflows of {@code api}. Each one has an activity read its request, and then runs the same
 * code as the command line.
 */
package io.flowcut.workflows.request;
