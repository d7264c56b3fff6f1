/**
 * What a person says about the place that a video shows: its scale, the zones and lines to measure by, and the regions to label. An {@link
 * io.flowcut.activities.video.arena.ArenaFile} holds them in the notation of the command line.
 */
package io.flowcut.activities.video.arena;
