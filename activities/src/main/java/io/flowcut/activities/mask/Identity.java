package io.flowcut.activities.mask;

/**
 * Which object a mask shows, where that is known before the matching. Masks of equal identities show one object.
 * Numbers of different {@code since} say nothing of each other.
 *
 * @param since the first of the frames that the object was followed through
 * @param whole whether the masks show all of the object, also on both sides of an occluder
 */
public record Identity(int since, int number, boolean whole) {}
