package io.flowcut.activities.image;

import com.twelvemonkeys.imageio.metadata.tiff.TIFF;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;

/** The pages of a TIFF file that have the size and depth of a stack's first page. Others are mostly thumbnails. */
final class TiffPages {
    private final Tiff.Tags first;
    private final List<String> warnings = new ArrayList<>();

    /** The place of each page of the file; 0 for one that is unlike the first. */
    private final long[] places;

    /**
     * @param most pages to look at
     * @param alive run for each page
     */
    TiffPages(Tiff tiff, Tiff.Tags first, int most, Runnable alive) {
        this.first = first;
        LongStream.Builder found = LongStream.builder();
        Set<Long> seen = new HashSet<>();
        int others = 0;
        try {
            for (long page = tiff.first(); page != 0 && seen.size() < most && seen.add(page); page = tiff.next(page)) {
                Tiff.Tags tags = tiff.tags(page);
                boolean alike = tags.size().equals(first.size()) && tags.bytes() == first.bytes();
                found.add(alike ? page : 0);
                others += !alike && tags.whole(TIFF.TAG_SUBFILE_TYPE, 0) % 2 == 0 ? 1 : 0;
                alive.run();
            }
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            warnings.add("the file is truncated or damaged after page " + (seen.size() - 1));
        }
        if (others > 0) {
            warnings.add("left out, since their size or depth is not that of the first: " + others + " pages");
        }
        places = found.build().toArray();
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
