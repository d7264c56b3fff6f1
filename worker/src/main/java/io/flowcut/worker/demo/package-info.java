/**
 * Generates synthetic clips with exact ground truth. {@code flowcut demo} and {@code flowcut generate} use them.
 */
package io.flowcut.worker.demo;
