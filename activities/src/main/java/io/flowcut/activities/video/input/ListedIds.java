package io.flowcut.activities.video.input;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.flowcut.activities.video.input.VideoIds.Found;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the ids that lists give safe as folder names, and unique among all lists of a job. */
final class ListedIds {

    private static final Logger LOG = LoggerFactory.getLogger(ListedIds.class);
    private static final int NAMED = 3;

    private final Set<Found> seen = new HashSet<>();
    private final Set<String> taken = new HashSet<>();
    private final Multiset<String> repeats = HashMultiset.create();
    private final List<String> changed = new ArrayList<>();

    /** Empty where an earlier row says the same, as in a table with a row for each caption. */
    Optional<Found> admit(Found video) {
        if (!video.chosen()) {
            return Optional.of(video);
        }
        if (!seen.add(video)) {
            return Optional.empty();
        }
        String given = video.name();
        boolean valid = VideoIds.VALID.matcher(given).matches() && given.length() <= VideoIds.MAX_LENGTH;
        String id = valid ? given : VideoIds.safe(given);
        while (!taken.add(id)) {
            String safe = VideoIds.safe(given);
            id = safe + "-" + (repeats.add(safe, 1) + 2);
        }
        if (id.equals(given)) {
            return Optional.of(video);
        }
        changed.add(ListPaths.quoted(given) + " is " + id);
        return Optional.of(new Found(
                id, video.uri(), video.depth(), video.chosen(), video.frameList(), video.choice(), video.prompts()));
    }

    void warnOfChanges() {
        if (!changed.isEmpty()) {
            LOG.warn("video ids must be unique, and safe as folder names, so {}", FolderListing.some(changed, NAMED));
        }
    }
}
