/**
 * The metrics of DAVIS: region similarity J and boundary accuracy F. Both the unsupervised multi-object protocol and
 * the single-object protocol are here.
 */
package io.flowcut.activities.evaluation.davis;
