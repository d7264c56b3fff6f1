/**
 * Generates synthetic clips with exact ground truth. {@code flowcut demo} and {@code flowcut generate} use them, and the latter writes them as an output folder.
 */
package io.flowcut.worker.demo;
