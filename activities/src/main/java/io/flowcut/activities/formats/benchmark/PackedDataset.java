package io.flowcut.activities.formats.benchmark;

import com.google.common.collect.AbstractIterator;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.packed.FrameRow;
import io.flowcut.activities.output.packed.MaskRow;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.output.packed.PackedManifest;
import io.flowcut.activities.output.packed.TableReader;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import java.nio.file.Path;
import java.util.List;
import java.util.ListIterator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An output in the packed layout, on a disk or in S3. It gives what its annotations.json would give. */
public final class PackedDataset implements LabelledDataset {
    private final Location folder;
    private final PackedManifest manifest;
    private final boolean hasConfidences;
    private final TableReader<MaskRow> masks;
    private final TableReader<FrameRow> frames;

    public PackedDataset(PackedFolder packed) {
        folder = packed.root();
        manifest = packed.manifest();
        hasConfidences = Provenance.of(manifest.labelledBy()).hasConfidences();
        masks = new TableReader<>(packed.files(), folder, manifest, MaskRow.TABLE);
        frames = new TableReader<>(packed.files(), folder, manifest, FrameRow.TABLE);
    }

    @Override
    public List<VisFile.Category> categories() {
        return VisFile.Category.numbered(manifest.classes());
    }

    @Override
    public Optional<String> namedBy() {
        return Optional.of(manifest.namedBy()).filter(model -> !model.isEmpty());
    }

    @Override
    public Set<Long> namedByPeople(LabelledVideo video) {
        return ids(
                video,
                row -> row.checked()
                        && row.named().score() == null
                        && !row.named().name().equals(ClassNames.NONE));
    }

    @Override
    public Set<Long> checked(LabelledVideo video) {
        return ids(video, MaskRow::checked);
    }

    private Set<Long> ids(LabelledVideo video, Predicate<MaskRow> wanted) {
        return masks.rows(video.index()).stream()
                .filter(wanted)
                .map(row -> (long) row.track())
                .collect(Collectors.toSet());
    }

    @Override
    public List<LabelledVideo> videos() {
        return new ComputedList<>(manifest.videos().size(), i -> {
            PackedManifest.Video video = manifest.videos().get(i);
            return new LabelledVideo(i, video.id(), video.width(), video.height(), video.frames());
        });
    }

    public List<FrameRow> frames(LabelledVideo video) {
        return manifest.videos().get(video.index()).allFrames(frames.rows(video.index()));
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        return ComputedList.of(frames(video), FrameRow::file);
    }

    @Override
    public FrameRange listed(LabelledVideo video) {
        PackedManifest.Video stored = manifest.videos().get(video.index());
        FrameRange rows = new FrameRange(stored.framesBefore(), stored.frames() - stored.framesAfter());
        // A track that a person drew may reach beyond a clip.
        return rows.size() == stored.frames()
                ? rows
                : masks.rows(video.index()).stream()
                        .map(row ->
                                new FrameRange(row.mask().frame(), row.mask().frame() + 1))
                        .reduce(rows, FrameRanges::around);
    }

    @Override
    public Optional<Path> image(LabelledVideo video, int frame) {
        return Optional.empty();
    }

    @Override
    public Iterable<LabelledTrack> eachTrack(LabelledVideo video) {
        MaskSpill spill = MaskSpill.temporary();
        return () -> new AbstractIterator<>() {
            private final ListIterator<MaskRow> rows = masks.rows(video.index()).listIterator();

            @Override
            protected @Nullable LabelledTrack computeNext() {
                return rows.hasNext() ? nextTrack(video, rows, spill.builder()) : endOfData();
            }
        };
    }

    private LabelledTrack nextTrack(LabelledVideo video, ListIterator<MaskRow> rows, MaskSpill.Builder track) {
        MaskRow first = masks.rows(video.index()).get(rows.nextIndex());
        int category = manifest.classes().indexOf(first.named().name()) + 1;
        while (rows.hasNext()) {
            MaskRow row = rows.next();
            if (row.track() != first.track()) {
                rows.previous();
                break;
            }
            if (category == 0 || !row.video().equals(video.name())) {
                throw FlowCutException.badInput(
                        folder.resolve(OutputNames.PACKED),
                        "has other videos or classes than " + OutputNames.MASK_TABLE + "; label again");
            }
            // annotations.json has the scores of single masks only in checked tracks, and in the labels of a detector
            // or a trained model.
            track.add(
                    row.checked() || hasConfidences
                            ? row.mask()
                            : new TrackMask(row.mask().frame(), row.mask().mask(), row.score()));
        }
        return new LabelledTrack(
                first.track(), category, first.score(), /* crowd= */ false, track.build(), first.parent());
    }
}
