/**
 * An output that outlives its jobs. {@link io.flowcut.activities.collection.PublishedLabels} finds the videos that it holds, and
 * {@link io.flowcut.activities.collection.CollectionMerge} joins them with those of a job. Neither reads a video, which may have expired.
 */
package io.flowcut.activities.collection;
