package io.flowcut.activities.formats.export;

import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/** In which of the regions one track lies, such as the wells of a plate. They count from 1, in the order of the arena or of {@code --region}. */
final class RegionVisits {
    private final List<Rle> regions;
    private final long[] frames;
    private @Nullable Integer now;

    RegionVisits(List<Rle> regions) {
        this.regions = regions;
        frames = new long[regions.size()];
    }

    void add(Rle mask) {
        now = most(i -> regions.get(i).box().meets(mask.box()) ? Rle.intersection(regions.get(i), mask) : 0);
        if (now != null) {
            frames[now - 1]++;
        }
    }

    /** The region with the most pixels of the last mask; null where none has any. */
    @Nullable
    Integer now() {
        return now;
    }

    /** The region of the most masks. */
    @Nullable
    Integer usual() {
        return most(i -> frames[i]);
    }

    private @Nullable Integer most(IntToLongFunction count) {
        Integer best = null;
        long most = 0;
        for (int i = 0; i < regions.size(); i++) {
            long own = count.applyAsLong(i);
            if (own > most) {
                most = own;
                best = i + 1;
            }
        }
        return best;
    }
}
