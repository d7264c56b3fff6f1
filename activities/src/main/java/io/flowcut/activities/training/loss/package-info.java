/**
 * The set prediction loss of the mask model. Queries are matched one to one with labelled objects, and then scored by
 * class and mask.
 */
package io.flowcut.activities.training.loss;
