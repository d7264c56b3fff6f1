/**
 * Reads the plain JSON requests of other applications. It turns them into the same settings and inputs that the command
 * line produces.
 */
package io.flowcut.worker.request;
