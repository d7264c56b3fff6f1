package io.flowcut.activities.image;

import com.google.common.primitives.Longs;
import com.twelvemonkeys.imageio.metadata.tiff.TIFF;
import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/** The pages of a TIFF file that have the size and depth of a stack's first page. Others are mostly thumbnails. */
public final class TiffPages {
    private final Tiff.Tags first;
    private final List<String> warnings;
    private final long[] places;

    /** @param places of each page of the file; 0 for one that is unlike the first */
    public record Listing(long[] places, List<String> warnings) {}

    /** Runs the listing of a file's pages, which in S3 may take a request for each, or knows its result. */
    public interface Lister {
        /** Neither resumes nor reports progress. */
        Lister PLAIN = reporting(done -> {});

        Listing list(String fileName, long bytes, Function<Checkpoint, Listing> listing);

        static Lister reporting(StepProgress progress) {
            return (fileName, bytes, listing) -> listing.apply(Checkpoint.none(progress));
        }
    }

    /** The pages so far. Each names the next one, which in a damaged file may be an earlier one. */
    private static final class Chain {
        private final Set<Long> seen = new HashSet<>();
        private final List<Long> places = new ArrayList<>();
        private final List<String> warnings = new ArrayList<>();
        private long next;
        private int others;

        Chain(long first) {
            next = first;
        }

        void addNext(Tiff tiff, Tiff.Tags first) {
            seen.add(next);
            try {
                Tiff.Tags tags = tiff.tags(next);
                boolean alike = tags.size().equals(first.size()) && tags.bytes() == first.bytes();
                places.add(alike ? next : 0);
                others += !alike && tags.whole(TIFF.TAG_SUBFILE_TYPE, 0) % 2 == 0 ? 1 : 0;
                next = tiff.next(next);
            } catch (FlowCutException e) {
                e.rethrowUnless(ErrorType.BAD_INPUT);
                warnings.add("the file is truncated or damaged after page " + (seen.size() - 1));
                next = 0;
            }
        }

        boolean hasEnded(int most) {
            return next == 0 || seen.size() >= most || seen.contains(next);
        }

        Listing finish() {
            if (others > 0) {
                warnings.add("left out, since their size or depth is not that of the first: " + others + " pages");
            }
            return new Listing(Longs.toArray(places), warnings);
        }
    }

    /** @param most pages to look at */
    TiffPages(Tiff tiff, Tiff.Tags first, int most, Lister lister) {
        this.first = first;
        Listing listing = lister.list(
                tiff.fileName(),
                tiff.size(),
                checkpoint -> checkpoint
                        .loopUntil(
                                "frames listed",
                                chain -> chain.hasEnded(most),
                                () -> new Chain(tiff.first()),
                                chain -> chain.addNext(tiff, first))
                        .finish());
        places = listing.places();
        warnings = listing.warnings();
    }

    Tiff.Tags first() {
        return first;
    }

    /** Of all pages, also those that are unlike the first. */
    int count() {
        return places.length;
    }

    /** @param number among all pages, from 0 */
    OptionalLong place(int number) {
        return places[number] == 0 ? OptionalLong.empty() : OptionalLong.of(places[number]);
    }

    long[] places() {
        return Arrays.stream(places).filter(place -> place != 0).toArray();
    }

    List<String> warnings() {
        return warnings;
    }
}
