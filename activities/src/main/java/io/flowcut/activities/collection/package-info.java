/**
 * An output that outlives its jobs. A {@link io.flowcut.activities.collection.OutputSnapshot} is one version of it.
 * {@link io.flowcut.activities.collection.VideoIdentities} recognises its videos among the inputs of a job, and
 * {@link io.flowcut.activities.collection.CollectionMerge} joins them with the results of that job. None needs the file of an earlier video, which may have expired.
 */
package io.flowcut.activities.collection;
