/**
 * Validation and self-training on pseudo-labels. A trained model's confident predictions become the labels of the next
 * round.
 */
package io.flowcut.activities.training.rounds;
