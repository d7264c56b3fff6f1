package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.formats.json.JsonPlace;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.DatasetFile.Span;
import io.flowcut.activities.training.input.SideIndex.Entry;
import io.flowcut.activities.training.input.SideIndex.Run;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Makes a {@link SideIndex}. FlowCut writes the segments video by video, and then their annotations in the same order. So two cursors go through the file
 * side by side, and only the segments of one video are in memory. A file that another tool has put in another order is indexed in memory.
 */
record SideIndexer(DatasetFile file, Map<String, DatasetVideo> videos, ArtifactStore store) {

    /** An annotation without its masks. */
    private record Mention(long segment, int index, Span span) {}

    private record Segment(DatasetVideo video, List<Integer> frames, List<Run> runs) {
        int objects() {
            return runs.stream().mapToInt(Run::count).sum();
        }
    }

    private record Place(String video, int frame) {}

    /** @throws FlowCutException of type BadInput with the JSON path when anything but an annotation's content is malformed */
    SideIndex process() {
        return inOrder().orElseGet(this::inAnyOrder);
    }

    private ListCursor segments() {
        return new ListCursor(file, "videos", "id", "width", "height", "source_video", "frames");
    }

    private ListCursor annotations() {
        return new ListCursor(file, "annotations", "video_id");
    }

    private static Iterator<Mention> mentions(ListCursor annotations) {
        return Iterators.transform(
                annotations, one -> new Mention(id(one.fields().get("video_id")), one.index(), one.span()));
    }

    private static long id(JsonPlace value) {
        return value.whole(0, Long.MAX_VALUE);
    }

    /** Empty where the file has another order. */
    private Optional<SideIndex> inOrder() {
        try (ListCursor segments = segments();
                ListCursor annotations = annotations()) {
            PeekingIterator<Mention> mentions = Iterators.peekingIterator(mentions(annotations));
            Lists lists = new Lists();
            Set<String> begun = new HashSet<>();
            List<Segment> ofVideo = new ArrayList<>();
            long lastId = -1;
            while (segments.hasNext()) {
                JsonPlace element = Objects.requireNonNull(segments.next()).fields();
                long id = id(element.get("id"));
                if (id <= lastId) {
                    return Optional.empty();
                }
                lastId = id;
                List<Mention> own = new ArrayList<>();
                while (mentions.hasNext()
                        && Objects.requireNonNull(mentions.peek()).segment() == id) {
                    own.add(mentions.next());
                }
                if (own.isEmpty() && !isBackground(element)) {
                    continue;
                }
                Segment segment = segment(element, own);
                if (begun.add(segment.video().name())) {
                    lists.add(ofVideo);
                    ofVideo.clear();
                } else if (!ofVideo.get(0).video().name().equals(segment.video().name())) {
                    return Optional.empty();
                }
                ofVideo.add(segment);
            }
            lists.add(ofVideo);
            return mentions.hasNext() ? Optional.empty() : Optional.of(lists.finish());
        }
    }

    private SideIndex inAnyOrder() {
        try (ListCursor segments = segments();
                ListCursor annotations = annotations()) {
            Map<Long, List<Mention>> bySegment = new LinkedHashMap<>();
            mentions(annotations)
                    .forEachRemaining(one -> bySegment
                            .computeIfAbsent(one.segment(), any -> new ArrayList<>())
                            .add(one));
            Set<Long> ids = new HashSet<>();
            List<Segment> all = new ArrayList<>();
            segments.forEachRemaining(element -> {
                JsonPlace id = element.fields().get("id");
                if (!ids.add(id(id))) {
                    throw id.problem("another video has this id");
                }
                List<Mention> own = Objects.requireNonNullElse(bySegment.remove(id(id)), List.of());
                if (!own.isEmpty() || isBackground(element.fields())) {
                    all.add(segment(element.fields(), own));
                }
            });
            if (!bySegment.isEmpty()) {
                Mention stray = bySegment.values().iterator().next().get(0);
                throw badInput(
                        file, "annotations[" + stray.index() + "].video_id: no video has the id " + stray.segment());
            }
            Lists lists = new Lists();
            lists.add(all);
            return lists.finish();
        }
    }

    /** Only an annotated dataset or a mark as complete says that a segment without annotations has no objects. */
    private boolean isBackground(JsonPlace element) {
        JsonPlace source = element.get("source_video");
        DatasetVideo video = source.isMissing() ? null : videos.get(source.text());
        return video != null
                && (video.annotated()
                        || video.isComplete(Ints.asList(element.get("frames").naturals())));
    }

    private Segment segment(JsonPlace element, List<Mention> mentions) {
        JsonPlace source = element.get("source_video");
        if (source.isMissing()) {
            throw element.problem("no source_video; expected what flowcut dataset assemble writes");
        }
        DatasetVideo video = videos.get(source.text());
        if (video == null) {
            throw badInput(file, source.path() + ": videos.jsonl has no " + source.text());
        }
        long width = id(element.get("width"));
        long height = id(element.get("height"));
        if (width != video.width() || height != video.height()) {
            throw element.problem(width + "x" + height + ", but the video has " + video.width() + "x" + video.height());
        }
        int[] frames = element.get("frames").naturals();
        if (frames.length < 2) {
            throw element.problem("a segment needs two frames");
        }
        if (Ints.max(frames) >= video.frames()) {
            throw element.get("frames").problem(Ints.max(frames) + ", but the video has " + video.frames());
        }
        return new Segment(video, Ints.asList(frames), runs(Ints.asList(frames), mentions));
    }

    private static List<Run> runs(List<Integer> frames, List<Mention> mentions) {
        List<Run> runs = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= mentions.size(); end++) {
            Mention last = mentions.get(end - 1);
            if (end == mentions.size() || mentions.get(end).index() != last.index() + 1) {
                Mention first = mentions.get(start);
                long offset = first.span().offset();
                Span span = new Span(offset, Math.toIntExact(last.span().end() - offset));
                runs.add(new Run(first.segment(), frames, first.index(), end - start, span));
                start = end;
            }
        }
        return runs;
    }

    /** The two lists of an index in the making. */
    private final class Lists {
        private final StoredList.Writer segments = new StoredList.Writer(store);
        private final StoredList.Writer frames = new StoredList.Writer(store);

        /** @param all the segments of some videos */
        void add(List<Segment> all) {
            Map<Place, List<Segment>> holding = new LinkedHashMap<>();
            // In datasets of earlier releases, a segment lacks the objects that moved too far between its frames.
            Map<Place, Integer> mostObjects = new HashMap<>();
            for (Segment segment : all) {
                for (Place place : places(segment)) {
                    holding.computeIfAbsent(place, any -> new ArrayList<>()).add(segment);
                    if (segment.video().isComplete(segment.frames())) {
                        mostObjects.merge(place, segment.objects(), Math::max);
                    }
                }
            }
            for (Segment segment : all) {
                boolean complete = segment.runs().isEmpty()
                        || (segment.video().isComplete(segment.frames())
                                && places(segment).stream()
                                        .allMatch(place -> segment.objects() == mostObjects.getOrDefault(place, 0)));
                segments.add(new Entry(segment.video().name(), segment.frames(), segment.runs(), complete));
            }
            holding.forEach((place, own) -> {
                List<Integer> frame = List.of(place.frame());
                List<Run> runs =
                        own.stream().flatMap(segment -> segment.runs().stream()).toList();
                frames.add(new Entry(
                        place.video(),
                        frame,
                        runs,
                        runs.isEmpty() || own.get(0).video().isComplete(frame)));
            });
        }

        private static List<Place> places(Segment segment) {
            return segment.frames().stream()
                    .distinct()
                    .map(frame -> new Place(segment.video().name(), frame))
                    .toList();
        }

        SideIndex finish() {
            List<VisFile.Category> categories = new ArrayList<>();
            try (ListCursor cursor = new ListCursor(file, "categories", "id", "name")) {
                cursor.forEachRemaining(element -> {
                    JsonPlace name = element.fields().get("name");
                    int id = (int) element.fields().get("id").whole(VisFile.NO_CATEGORY + 1, Integer.MAX_VALUE);
                    categories.add(new VisFile.Category(id, name.isMissing() ? "" : name.text()));
                });
            }
            return new SideIndex(categories, segments.finish(), frames.finish());
        }
    }
}
