package io.flowcut.workflows.video;

import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;

/**
 * Where the user's list has put a video. It does not affect the labels.
 *
 * @param split {@code train}, {@code val} or {@code test}; empty where FlowCut chooses
 * @param group any name, such as that of the camera; may be empty
 */
public record Membership(@Added String split, @Added String group) implements Strict {
    public static final Membership DEFAULT = new Membership("", "");

    public Membership {
        split = split == null ? "" : split;
        group = group == null ? "" : group;
    }

    /** Takes from an earlier membership what this one leaves open. */
    public Membership or(Membership earlier) {
        return new Membership(split.isEmpty() ? earlier.split : split, group.isEmpty() ? earlier.group : group);
    }
}
