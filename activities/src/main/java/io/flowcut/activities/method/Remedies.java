package io.flowcut.activities.method;

import java.util.List;

/** What a user may try where the labels of a proposer are doubted, the most promising first. */
public record Remedies(List<Remedy> forMissingObjects, List<Remedy> forFragments, List<Remedy> forPoorMasks) {}
