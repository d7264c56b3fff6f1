package io.flowcut.activities.training.input;

import static io.flowcut.workflows.error.FlowCutException.badInput;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import com.google.common.primitives.Bytes;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.formats.json.JsonFile;
import io.flowcut.activities.formats.json.JsonPlace;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.activities.objects.Suppression;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.training.input.SideIndex.Entry;
import io.flowcut.activities.training.input.SideIndex.Run;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The segments with objects and the examples of background of one side of the split, {@code train.json} or {@code val.json}, or their single frames. Each is read from the file
 * when it is asked for, by way of the {@link SideIndex}. Thread-safe.
 */
public final class DatasetSide extends AbstractList<Example> {

    /** Masks of this IoU in two segments show one object. They differ where a video was labelled more than once. */
    public static final double SAME = 0.5;

    /** To be raised when the same files get another index. */
    private static final int INDEX_VERSION = 3;

    private final SideIndexer source;
    private final SideIndex index;
    private final boolean single;
    private final List<Entry> entries;

    private DatasetSide(SideIndexer source, SideIndex index, boolean single) {
        this.source = source;
        this.index = index;
        this.single = single;
        Supplier<SideIndex> again = Suppliers.memoize(source::process);
        entries = new StoredList<>(source.store(), single ? index.frames() : index.segments(), Entry.class, again);
    }

    /** @param list the file that the videos were read from */
    static DatasetSide open(DatasetFile file, DatasetFile list, Map<String, DatasetVideo> videos, ArtifactStore store) {
        SideIndexer source = new SideIndexer(file, videos, store);
        StepKey key =
                StepKey.of("dataset index", INDEX_VERSION).input(file.state()).input(list.state());
        SideIndex index = StoredJson.computeIfAbsent(store, key.hex(), SideIndex.class, source::process);
        return new DatasetSide(source, index, /* single= */ false);
    }

    /** Each labelled frame once, with the objects of all segments that hold it; a model would learn those that one lacks as background. */
    DatasetSide singleFrames() {
        return new DatasetSide(source, index, /* single= */ true);
    }

    @Override
    public int size() {
        return entries.size();
    }

    /** @throws FlowCutException of type BadInput when an annotation is malformed, or its object is not seen in every frame */
    @Override
    public Example get(int position) {
        Entry entry = entries.get(position);
        DatasetVideo video = Objects.requireNonNull(source.videos().get(entry.video()));
        List<SegmentInstance> found = new ArrayList<>();
        for (Run run : entry.runs()) {
            Example segment = new Example(video, run.frames(), objects(run, video), entry.complete());
            Example wanted =
                    single ? segment.part(run.frames().indexOf(entry.frames().get(0)), 1) : segment;
            wanted.objects().forEach(object -> found.add(new SegmentInstance(run.segment(), object)));
        }
        if (single) {
            found.sort(Comparator.comparingDouble(one -> -one.object().score()));
        }
        List<SegmentObject> distinct = Suppression.greedy(found, SegmentInstance::repeats)
                .map(SegmentInstance::object)
                .toList();
        return new Example(video, entry.frames(), distinct, entry.complete());
    }

    /** @param segment the same number for the objects of one segment, which are different ones however much they overlap */
    private record SegmentInstance(long segment, SegmentObject object) {

        boolean repeats(SegmentInstance other) {
            return segment != other.segment
                    && object.masks().get(0).iou(other.object.masks().get(0)) > SAME;
        }
    }

    private List<SegmentObject> objects(Run run, DatasetVideo video) {
        DatasetFile file = source.file();
        byte[] list = Bytes.concat(new byte[] {'['}, file.read(run.span()), new byte[] {']'});
        JsonNode annotations;
        try (JsonParser parser = JsonFile.parser(new ByteArrayInputStream(list))) {
            annotations = parser.readValueAsTree();
        } catch (IOException e) {
            // It was JSON when it was indexed.
            throw file.changed();
        }
        List<SegmentObject> objects = new ArrayList<>();
        for (int i = 0; i < run.count(); i++) {
            if (annotations.path(i).path("video_id").asLong(-1) != run.segment()) {
                throw file.changed();
            }
            String path = "annotations[" + (run.first() + i) + "]";
            objects.add(object(
                    new JsonPlace(file.toString(), path, annotations.get(i)),
                    run.frames().size(),
                    video));
        }
        return objects;
    }

    private SegmentObject object(JsonPlace annotation, int frames, DatasetVideo video) {
        JsonPlace segmentations = annotation.get("segmentations");
        List<Optional<Rle>> masks = List.copyOf(
                ComputedList.of(segmentations.elements(), mask -> mask.mask(video.width(), video.height())));
        if (masks.size() != frames) {
            throw segmentations.problem(masks.size() + " masks, but the video has " + frames + " frames");
        }
        if (masks.contains(Optional.empty())) {
            throw annotation.problem("no mask in one of the segment's frames");
        }
        JsonPlace id = annotation.get("category_id");
        long number = id.whole(Integer.MIN_VALUE, Integer.MAX_VALUE);
        VisFile.Category category = index.categories().stream()
                .filter(one -> one.id() == number)
                .findFirst()
                .orElseThrow(() -> badInput(source.file(), id.path() + ": no category has the id " + number));
        JsonPlace score = annotation.get("score");
        return new SegmentObject(
                score.isMissing() ? 1 : score.finite(), ComputedList.of(masks, Optional::get), category.name());
    }

    /** The names of the classes, in the order of their numbers. */
    public List<String> classes() {
        return index.categories().stream()
                .map(VisFile.Category::name)
                .distinct()
                .toList();
    }

    /** The video and the frames of an example, without reading its masks. */
    public VisFile.Origin origin(int position) {
        Entry entry = entries.get(position);
        return new VisFile.Origin(entry.video(), entry.frames());
    }
}
