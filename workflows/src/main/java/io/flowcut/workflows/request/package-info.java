/**
 * Implements the public workflows of {@code api}. Each one has an activity read its request, unless a command or a
 * parent has done that.
 */
package io.flowcut.workflows.request;
