/**
 * The files of other tools: labels that are read, benchmarks, and exports.
 */
package io.flowcut.activities.formats;
