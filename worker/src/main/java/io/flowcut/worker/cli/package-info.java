/**
 * The commands of {@code flowcut}, with their options, output and exit codes. They parse and report; the work is done
 * in {@code run} and in the activities.
 */
package io.flowcut.worker.cli;
