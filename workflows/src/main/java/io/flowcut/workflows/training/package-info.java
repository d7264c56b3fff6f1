/**
 * The workflow that trains a model, in rounds of self-training. Each round advances in intervals, with validation between
 * them.
 */
package io.flowcut.workflows.training;
