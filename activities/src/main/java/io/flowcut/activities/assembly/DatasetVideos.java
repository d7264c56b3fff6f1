package io.flowcut.activities.assembly;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.Placement;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.video.input.ClipIds;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.Membership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The videos of all selections as those of one dataset: a video that several label outputs hold, or one of them under
 * several ids, is one, by its content and region; different ones with the same id get names of their own; and each is in
 * one split. A video that the {@link Split} divides by time becomes two. None of it depends on the order in which the outputs were named.
 */
final class DatasetVideos {
    private static final int DIGEST_DIGITS = 8;
    private static final String VALIDATION_PART = "-val";

    private DatasetVideos() {}

    /**
     * A video of a selection, and where its segments stand.
     *
     * @param digest SHA-256 of the video's content
     * @param offset where its first segment begins, in bytes from the start of the selection's segments
     * @param segments number of its segments, at least 1
     * @param ignored the pixels that were not looked at; null where there are none
     * @param split the one that an annotated dataset has it in, {@code train}, {@code val} or {@code test}; null where it says none
     * @param evidence where its {@link VideoEvidence} begins, counted like the offset; null where its labels were not sorted
     * @param background true for an image or a video without objects, and else null
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record IndexedVideo(
            String videoId,
            String uri,
            String digest,
            int frames,
            int width,
            int height,
            Provenance labelledBy,
            long offset,
            int segments,

            @Nullable Rle ignored,

            @Nullable String split,
            @Nullable Long evidence,
            @Nullable Boolean background,
            @Added Membership membership) {
        IndexedVideo {
            membership = membership == null ? Membership.DEFAULT : membership;
        }

        /** The split that its list or its annotated dataset has it in. */
        Optional<String> givenSplit() {
            return membership.split().isEmpty() ? Optional.ofNullable(split) : Optional.of(membership.split());
        }
        /** Whether its labels are those of an annotated dataset, and not FlowCut's. */
        boolean annotated() {
            return labelledBy.has(Provenance.Source.ANNOTATED_DATASET);
        }

        /** Equal for videos whose segments may be duplicates. Other regions of one file show other objects. */
        private String identity() {
            return ignored == null
                    ? digest
                    : new Sha256().text(digest).text(ignored.compressed()).hex();
        }
    }

    /**
     * A video of the dataset.
     *
     * @param name unique in the dataset: the id of the video or the name of its recording, with the beginning of its digest where two share one
     * @param folder that of its frames' files; it differs from the name in the validation part of a divided video
     * @param sources where its segments stand; one whose video has not expired comes first
     * @param range the frames that the dataset may have of it
     */
    record DatasetVideo(String name, String folder, List<Source> sources, boolean validation, FrameRange range) {
        boolean has(int frame) {
            return range.first() <= frame && frame < range.end();
        }

        /** Whether it is the validation part of a video that has a training part too. */
        boolean isEndOfAnother() {
            return !name.equals(folder);
        }

        boolean isWhole() {
            return range.size() == video().frames();
        }

        boolean hasObjects() {
            return sources.stream().anyMatch(source -> source.video().background() == null);
        }

        /** The first group that any of its sources has; empty if none has one. */
        String group() {
            return sources.stream()
                    .map(source -> source.video().membership().group())
                    .filter(group -> !group.isEmpty())
                    .findFirst()
                    .orElse("");
        }

        /** The video as the first of its sources knows it. */
        IndexedVideo video() {
            return sources.get(0).video();
        }
    }

    /**
     * The segments of a video in one selection.
     *
     * @param segments SHA-256 of the selection's segments
     */
    record Source(String segments, IndexedVideo video) {}

    /**
     * @param selections the videos of each selection, by the SHA-256 of its segments
     * @param expired such videos are returned too, since the names and sides of the others must not change when they expire
     */
    static List<DatasetVideo> of(
            Map<String, List<IndexedVideo>> selections,
            Split split,
            Function<Source, Split.Reader> readers,
            Predicate<IndexedVideo> expired) {
        Map<String, List<Source>> byDigest = new TreeMap<>();
        selections.forEach((segments, indexed) -> {
            for (IndexedVideo video : indexed) {
                byDigest.computeIfAbsent(video.identity(), key -> new ArrayList<>())
                        .add(new Source(segments, video));
            }
        });
        Comparator<IndexedVideo> byName = Comparator.comparing(expired::test)
                .thenComparing(IndexedVideo::videoId)
                .thenComparing(IndexedVideo::uri);
        Comparator<Source> order = Comparator.comparing(Source::video, byName).thenComparing(Source::segments);
        Multiset<String> ids = HashMultiset.create();
        for (List<Source> sources : byDigest.values()) {
            sources.sort(order);
            ids.add(nameOf(sources));
        }
        List<Source> flat = new ArrayList<>();
        selections.forEach((segments, indexed) -> indexed.forEach(video -> flat.add(new Source(segments, video))));
        Iterator<Placement> inOrder = split.placeEach(flat.stream()
                        .map(source -> forSplit(source.video(), expired, readers.apply(source)))
                        .toList())
                .iterator();
        Map<Source, Placement> placements = new HashMap<>();
        flat.forEach(source -> placements.put(source, inOrder.next()));

        List<DatasetVideo> all = new ArrayList<>();
        byDigest.forEach((digest, sources) -> {
            IndexedVideo video = sources.get(0).video();
            String suffix = ids.count(nameOf(sources)) > 1 ? "-" + digest.substring(0, DIGEST_DIGITS) : "";
            String id = nameOf(sources) + suffix;
            String name = id;
            for (String side : List.of(Split.TRAIN, Split.VAL)) {
                Function<Source, Optional<FrameRange>> ranges =
                        source -> Objects.requireNonNull(placements.get(source)).range(side, video.frames());
                List<Source> own = sources.stream()
                        .filter(source -> ranges.apply(source).isPresent())
                        .toList();
                if (own.isEmpty()) {
                    continue;
                }
                FrameRange range = ranges.apply(own.getFirst()).orElseThrow();
                Supplier<IntStream> frames = () -> own.stream()
                        .flatMapToInt(source -> readers.apply(source).framesInUse())
                        .filter(frame -> range.first() <= frame && frame < range.end());
                if (range.size() == video.frames() || frames.get().findAny().isPresent()) {
                    // The clips that a list has put into another split must not count as part of this one.
                    FrameRange kept = own.size() < sources.size()
                            ? FrameRanges.around(frames.get()).orElse(range)
                            : range;
                    all.add(new DatasetVideo(name, id, own, side.equals(Split.VAL), kept));
                    do {
                        name += VALIDATION_PART;
                    } while (ids.contains(name));
                }
            }
        });
        all.sort(Comparator.comparing(DatasetVideo::name));
        return all;
    }

    /** The id of the first source. Several clips of one recording are named after that, since the id of a clip names its own range. */
    private static String nameOf(List<Source> sources) {
        String first = sources.getFirst().video().videoId();
        boolean alone =
                sources.stream().allMatch(source -> source.video().videoId().equals(first));
        return alone ? first : ClipIds.withoutRange(first);
    }

    private static Split.Video forSplit(IndexedVideo video, Predicate<IndexedVideo> expired, Split.Reader reader) {
        return new Split.Video(
                video.digest(),
                video.uri(),
                video.frames(),
                /* hasObjects= */ video.background() == null && !expired.test(video),
                video.givenSplit(),
                video.membership(),
                reader);
    }
}
