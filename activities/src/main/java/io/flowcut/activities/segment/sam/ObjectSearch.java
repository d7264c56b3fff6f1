package io.flowcut.activities.segment.sam;

import java.util.List;

/** Looks for an object that SAM has seen before in a further frame. */
record ObjectSearch(Segmenter segmenter, Crops crops) {
    /**
     * The object in one crop.
     *
     * @param seed says which object is meant
     * @param recent the object in frames close by, the nearest first
     */
    SamMask in(Crop crop, SamMask seed, List<SamMask> recent) {
        return crops.mask(crop, segmenter.follow(crop, seed, recent));
    }

    /** The same, with a second look where the object is not as it was expected. */
    SamMask find(Crop crop, SamMask seed, List<SamMask> recent) {
        SamMask first = in(crop, seed, recent);
        if (first.isSeen() && crops.showsWell(crop, first.mask().box())) {
            return first;
        }
        Crop better = first.isSeen() ? crops.of(crop.frame(), first.mask().box()) : crops.whole(crop.frame());
        SamMask second = better.equals(crop) ? first : in(better, seed, recent);
        return second.isSeen() ? second : first;
    }
}
