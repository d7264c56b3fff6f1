/**
 * The losses of the trained models. The default model has one for each patch. A Mask2Former's queries are matched one to one with labelled
 * objects, and then scored by class and mask.
 */
package io.flowcut.activities.training.loss;
