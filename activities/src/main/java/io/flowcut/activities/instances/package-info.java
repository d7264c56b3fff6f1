/**
 * Divides the foreground of each shot into object instances. Point trajectories and instance embeddings separate
 * objects that touch.
 */
package io.flowcut.activities.instances;
