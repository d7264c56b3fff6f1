package io.flowcut.activities.video.input;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.flowcut.activities.video.input.VideoIds.Candidate;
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

    private final Set<Candidate> seen = new HashSet<>();
    private final Set<String> taken = new HashSet<>();
    private final Multiset<String> repeats = HashMultiset.create();
    private final List<String> changed = new ArrayList<>();

    private final Set<String> allGiven = new HashSet<>();
    private int duplicates;

    /** Empty where an earlier row says the same, as in a table with a row for each caption. */
    Optional<Candidate> admit(Candidate video) {
        if (video.chosen()) {
            allGiven.add(video.name());
            if (!seen.add(video)) {
                duplicates++;
                return Optional.empty();
            }
        }
        return Optional.of(video);
    }

    int duplicates() {
        return duplicates;
    }

    /** Called when all rows are admitted, so that a changed id never takes that of a later row. */
    Candidate withOwnId(Candidate video) {
        if (!video.chosen()) {
            return video;
        }
        String given = video.name();
        boolean valid = VideoIds.VALID.matcher(given).matches() && given.length() <= VideoIds.MAX_LENGTH;
        String id = valid ? given : VideoIds.safe(given);
        while ((!id.equals(given) && allGiven.contains(id)) || !taken.add(id)) {
            String safe = VideoIds.safe(given);
            id = safe + "-" + (repeats.add(safe, 1) + 2);
        }
        if (id.equals(given)) {
            return video;
        }
        changed.add(ListPaths.quoted(given) + " is " + id);
        return video.withId(id);
    }

    void warnOfChanges() {
        if (!changed.isEmpty()) {
            LOG.warn("video ids must be unique, and safe as folder names, so {}", FolderListing.some(changed, NAMED));
        }
    }
}
