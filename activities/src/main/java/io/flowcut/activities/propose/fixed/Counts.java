package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.objects.Rle;
import java.util.List;

/**
 * How many individuals the user has counted.
 *
 * @param count in each region; 0 if it is not known
 * @param regions at least one; disjoint masks of the view's size, which no individual leaves
 */
public record Counts(int count, List<Rle> regions) {}
