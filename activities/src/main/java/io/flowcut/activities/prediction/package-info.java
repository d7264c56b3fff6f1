/**
 * Inference with a model that FlowCut trained. It finds the model's files, feeds it clips and keeps the queries that
 * are objects.
 */
package io.flowcut.activities.prediction;
