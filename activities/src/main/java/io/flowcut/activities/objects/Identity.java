package io.flowcut.activities.objects;

import org.jspecify.annotations.Nullable;

/**
 * Which object a mask shows, where that is known before the matching. Masks of equal identities show one object.
 * Numbers of different {@code since} say nothing of each other.
 *
 * @param since the first of the frames that the object was followed through
 * @param whole whether the masks show all of the object, also on both sides of an occluder
 */
public record Identity(int since, int number, boolean whole) {
    private static final int GIVEN = -1;

    /** One that the user's labels give. It holds through the whole video, and becomes the id of the track. */
    public static Identity given(int number) {
        return new Identity(GIVEN, number, true);
    }

    public static boolean isGiven(@Nullable Identity identity) {
        return identity != null && identity.since == GIVEN;
    }
}
