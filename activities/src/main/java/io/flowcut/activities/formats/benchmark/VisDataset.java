package io.flowcut.activities.formats.benchmark;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.json.RecentPage;
import io.flowcut.activities.formats.vis.VisFile;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.FrameRange;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A YouTube-VIS file, with the images beside it if they are there. */
final class VisDataset implements LabelledDataset {
    private final VisFile file;
    private final Optional<Path> images;
    /** Of each video its entries: one, or the parts of a long one. */
    private final List<List<VisFile.Video>> entries = new ArrayList<>();

    private final List<LabelledVideo> videos = new ArrayList<>();

    /** @param images folder that the names of frames are relative to */
    VisDataset(VisFile file, Optional<Path> images) {
        this.file = file;
        this.images = images;
        VisFile.Video last = null;
        for (VisFile.Video entry : file.videos().values()) {
            boolean nextPart = last != null
                    && entry.name().equals(last.name())
                    && entry.firstFrame() == last.firstFrame() + last.length();
            if (!nextPart) {
                entries.add(new ArrayList<>());
            }
            entries.getLast().add(entry);
            last = entry;
        }
        Set<String> names = new HashSet<>();
        for (List<VisFile.Video> parts : entries) {
            VisFile.Video first = parts.get(0);
            // Segments of one video lie in its folder all together.
            String name = first.name();
            while (!names.add(name)) {
                name += "-" + first.id();
            }
            int frames = first.wholeLength() > 0 ? first.wholeLength() : length(parts);
            videos.add(new LabelledVideo(videos.size(), name, first.width(), first.height(), frames));
        }
    }

    private static int length(List<VisFile.Video> parts) {
        return parts.stream().mapToInt(VisFile.Video::length).sum();
    }

    /** The number that the file gives the first frame of a video. */
    private int start(LabelledVideo video) {
        VisFile.Video first = entries.get(video.index()).get(0);
        return first.wholeLength() > 0 ? 0 : first.firstFrame();
    }

    @Override
    public List<VisFile.Category> categories() {
        return List.copyOf(file.categories().values());
    }

    @Override
    public Optional<String> namedBy() {
        return file.namedBy();
    }

    @Override
    public Set<Long> namedByPeople(LabelledVideo video) {
        return ids(video, file::isNamedByPerson);
    }

    @Override
    public Set<Long> checked(LabelledVideo video) {
        return ids(video, file::isChecked);
    }

    @Override
    public Set<Long> checkedAsWhole(LabelledVideo video) {
        return ids(video, file::isCheckedAsWhole);
    }

    private Set<Long> ids(LabelledVideo video, Predicate<VisFile.Entry> wanted) {
        return entries.get(video.index()).stream()
                .flatMap(part -> file.annotationsOf(part).stream())
                .filter(wanted)
                .map(VisFile.Entry::trackId)
                .collect(Collectors.toSet());
    }

    @Override
    public List<LabelledVideo> videos() {
        return List.copyOf(videos);
    }

    @Override
    public List<String> frameNames(LabelledVideo video) {
        List<VisFile.Video> parts = entries.get(video.index());
        RecentPage<String> names = new RecentPage<>(file.fileNames(parts.get(0)), i -> file.fileNames(parts.get(i)));
        if (names.get(0).isEmpty()) {
            return new ComputedList<>(video.frames(), i -> video.name() + "/" + FrameSource.numbered(i) + ".jpg");
        }
        List<String> listed = new ComputedList<>(length(parts), frame -> {
            int number = parts.get(0).firstFrame() + frame;
            int part = Bisection.count(parts.size(), i -> parts.get(i).firstFrame() <= number) - 1;
            return names.get(part).get(number - parts.get(part).firstFrame());
        });
        return FrameNames.around(
                listed,
                parts.get(0).firstFrame() - start(video),
                video.frames(),
                number -> video.name() + "/" + number + ".jpg");
    }

    @Override
    public FrameRange listed(LabelledVideo video) {
        List<VisFile.Video> parts = entries.get(video.index());
        int first = parts.get(0).firstFrame() - start(video);
        return new FrameRange(first, first + length(parts));
    }

    @Override
    public Optional<Path> image(LabelledVideo video, int frame) {
        String name = frameNames(video).get(frame);
        try {
            return images.flatMap(folder -> Location.of(folder).below(name))
                    .flatMap(Location::path)
                    .filter(Files::isRegularFile);
        } catch (InvalidPathException e) {
            // A name that no file of this system can have is that of no file.
            return Optional.empty();
        }
    }

    @Override
    public Iterable<LabelledTrack> eachTrack(LabelledVideo video) {
        int start = start(video);
        MaskSpill spill = MaskSpill.temporary();
        return ComputedList.of(pieces(video), pieces -> joined(pieces, start, spill.builder()));
    }

    /** @param start the number of the video's first frame in the file */
    private LabelledTrack joined(List<VisFile.Entry> pieces, int start, MaskSpill.Builder masks) {
        for (VisFile.Entry piece : pieces) {
            VisFile.Video part = Objects.requireNonNull(file.videos().get(piece.videoId()));
            List<Optional<Rle>> frames = file.unreadMasks(piece, part);
            IntToDoubleFunction scores = file.maskScores(piece, part);
            Set<Integer> filledFrames = file.filledFrames(piece);
            for (int frame = 0; frame < frames.size(); frame++) {
                boolean filled = filledFrames.contains(frame);
                int number = part.firstFrame() - start + frame;
                double score = scores.applyAsDouble(frame);
                frames.get(frame)
                        .ifPresent(
                                mask -> masks.add(new TrackMask(number, mask, score, filled, /* doubtful= */ false)));
            }
        }
        VisFile.Entry first = pieces.get(0);
        return new LabelledTrack(
                first.trackId(), first.categoryId(), first.score(), first.crowd(), masks.build(), first.parent());
    }

    /** The annotations of each track of a video. One that goes on in a later part has the same number there. */
    private List<List<VisFile.Entry>> pieces(LabelledVideo video) {
        List<List<VisFile.Entry>> tracks = new ArrayList<>();
        Map<Long, List<VisFile.Entry>> byNumber = new HashMap<>();
        for (VisFile.Video part : entries.get(video.index())) {
            for (VisFile.Entry annotation : file.annotationsOf(part)) {
                List<VisFile.Entry> pieces = byNumber.get(annotation.trackId());
                if (pieces == null || pieces.getLast().videoId() == part.id()) {
                    pieces = new ArrayList<>(1);
                    tracks.add(pieces);
                    byNumber.put(annotation.trackId(), pieces);
                }
                pieces.add(annotation);
            }
        }
        return tracks;
    }
}
