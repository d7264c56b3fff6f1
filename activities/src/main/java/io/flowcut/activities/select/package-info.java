/** Scans raw recordings cheaply, and chooses the clips that are worth labelling. */
package io.flowcut.activities.select;
