/**
 * Reads the labels of other tools. {@code LabelSet} opens them, and each format has a reader that decides on its variant once, from all of
 * its files. The package knows nothing of the videos that the labels belong to.
 */
package io.flowcut.activities.formats.labels;
