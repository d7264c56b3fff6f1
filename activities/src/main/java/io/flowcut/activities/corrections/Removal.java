package io.flowcut.activities.corrections;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.corrections.Corrections.CheckedTrack;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Records why a track is no longer in the labels.
 *
 * @param masks the digest of its masks among {@link Corrections#removed()}; empty for a mark that was taken back, which says nothing against its object
 * @param madeOf as in {@link CheckedTrack}
 * @param deleted whether a person deleted it; else an edit made other tracks of it
 * @param track a deleted track that a person had drawn or checked, since no labelling brings that back
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Removal(
        String masks,
        Set<String> madeOf,
        boolean deleted,
        @Nullable CheckedTrack track) {
    public Removal {
        madeOf = Collections.unmodifiableSet(new TreeSet<>(madeOf));
    }

    /** This removal as another part of the video sees it. That part did not show the track, and so does not restore it with its own deletions. */
    Removal elsewhere() {
        return new Removal(masks, madeOf, /* deleted= */ false, null);
    }
}
