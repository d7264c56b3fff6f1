/**
 * Assembles a training dataset from the outputs of labelling runs. It selects and filters segments, splits them into
 * training and validation, and writes the dataset's card.
 */
package io.flowcut.activities.assembly;
