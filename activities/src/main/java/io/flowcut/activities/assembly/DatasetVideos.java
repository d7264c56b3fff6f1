package io.flowcut.activities.assembly;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.Provenance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The videos of all selections as those of one dataset: a video that several label outputs hold, or one of them under
 * several ids, is one, by its content and region; different ones with the same id get names of their own; and all regions of one
 * file lie on one side of the split. None of it depends on the order in which the outputs were named.
 */
final class DatasetVideos {
    private static final int DIGEST_DIGITS = 8;

    private DatasetVideos() {}

    /**
     * A video of a selection, and where its segments stand.
     *
     * @param digest SHA-256 of the video's content
     * @param offset where its first segment begins, in bytes from the start of the selection's segments
     * @param segments number of its segments, at least 1
     * @param ignored the pixels that were not looked at; null where there are none
     * @param split the side that an annotated dataset has it on, {@code train} or {@code val}; null where it says none
     */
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

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Rle ignored,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String split) {
        /** Whether its labels are those of an annotated dataset, and not FlowCut's. */
        boolean annotated() {
            return labelledBy.has(Provenance.Source.ANNOTATED_DATASET);
        }

        /** The same for videos whose segments may be duplicates. Other regions of one file show other objects. */
        private String identity() {
            return ignored == null
                    ? digest
                    : new Sha256().text(digest).text(ignored.compressed()).hex();
        }
    }

    /**
     * A video of the dataset.
     *
     * @param name unique in the dataset: the video's id, with the beginning of its digest where two share one
     * @param sources where its segments stand, by content only
     */
    record DatasetVideo(String name, List<Source> sources, boolean validation) {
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

    /** @param selections the videos of each selection, by the SHA-256 of its segments */
    static List<DatasetVideo> of(Map<String, List<IndexedVideo>> selections, AssemblyConfig config) {
        Map<String, List<Source>> byDigest = new TreeMap<>();
        selections.forEach((segments, indexed) -> {
            for (IndexedVideo video : indexed) {
                byDigest.computeIfAbsent(video.identity(), key -> new ArrayList<>())
                        .add(new Source(segments, video));
            }
        });
        Comparator<Source> order = Comparator.<Source, String>comparing(
                        source -> source.video().videoId())
                .thenComparing(source -> source.video().uri())
                .thenComparing(Source::segments);
        Map<String, Integer> ids = new HashMap<>();
        for (List<Source> sources : byDigest.values()) {
            sources.sort(order);
            ids.merge(sources.get(0).video().videoId(), 1, Integer::sum);
        }
        Collection<String> validation = validation(
                byDigest.values().stream()
                        .flatMap(List::stream)
                        .map(Source::video)
                        .toList(),
                config);
        List<DatasetVideo> all = new ArrayList<>();
        byDigest.forEach((digest, sources) -> {
            String id = sources.get(0).video().videoId();
            String name = ids.getOrDefault(id, 1) > 1 ? id + "-" + digest.substring(0, DIGEST_DIGITS) : id;
            all.add(new DatasetVideo(
                    name, sources, validation.contains(sources.get(0).video().digest())));
        });
        all.sort(Comparator.comparing(DatasetVideo::name));
        return all;
    }

    /** The digests of the videos for validation. A dataset that has both sides keeps them; the other videos are drawn. */
    private static Collection<String> validation(List<IndexedVideo> videos, AssemblyConfig config) {
        Set<String> given = digests(videos, "val");
        Set<String> free = digests(videos, null);
        Set<String> train = digests(videos, "train");
        if (given.isEmpty() || train.isEmpty() || config.valShare() == 0) {
            free.addAll(given);
            free.addAll(train);
            return drawn(free, config);
        }
        free.removeAll(given);
        free.removeAll(train);
        given.addAll(drawn(free, config));
        return given;
    }

    private static Set<String> digests(List<IndexedVideo> videos, @Nullable String split) {
        return videos.stream()
                .filter(video -> Objects.equals(video.split(), split))
                .map(IndexedVideo::digest)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Those whose hash with the seed is smallest; one at least of two or more. */
    private static Collection<String> drawn(Collection<String> digests, AssemblyConfig config) {
        TreeMap<String, String> ranked = new TreeMap<>();
        for (String digest : digests) {
            ranked.put(Sha256.of(config.seed() + " " + digest), digest);
        }
        long wanted = Math.round(config.valShare() * digests.size());
        if (config.valShare() > 0 && digests.size() > 1) {
            wanted = Math.max(1, Math.min(wanted, digests.size() - 1));
        }
        return new HashSet<>(ranked.values().stream().limit(wanted).toList());
    }
}
