/**
 * Owns the output folder of a labelling. An {@link io.flowcut.worker.output.Output} gives a snapshot, and its
 * {@link io.flowcut.worker.output.OutputWriter} commits the next one against that base. A {@link io.flowcut.worker.output.Publication} makes the commit of a job,
 * and a {@link io.flowcut.worker.output.Revision} that of a review, an import or a removal. Nothing else changes published labels.
 */
package io.flowcut.worker.output;
