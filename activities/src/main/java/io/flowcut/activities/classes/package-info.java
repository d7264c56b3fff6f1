/**
 * Names tracks. Each track gets an embedding from two crops ({@link io.flowcut.activities.classes.TrackEmbeddings}), and then the
 * class of the most similar phrase or example ({@link io.flowcut.activities.classes.Classifier}), or that of its cluster.
 */
package io.flowcut.activities.classes;
