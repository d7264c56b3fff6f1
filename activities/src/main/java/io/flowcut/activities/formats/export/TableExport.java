package io.flowcut.activities.formats.export;

import com.google.common.base.CharMatcher;
import com.google.common.io.Closer;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.LineCrossings.Line;
import io.flowcut.activities.formats.export.TableOptions.Scale;
import io.flowcut.activities.formats.export.ZoneVisits.Zone;
import io.flowcut.activities.output.LabelRun.SourceVideo;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.LabelledFrames;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Two tables of measurements: one with a row for each track and labelled frame, track by track, and one that sums up each track. */
final class TableExport {
    private static final String CSV = ".csv";
    private static final String PARQUET = ".parquet";

    private final Export export;
    private final LabelledDataset dataset;
    private final TableOptions options;
    private final Map<Integer, String> classes;
    private final List<String> untimed = new ArrayList<>();
    private final List<FileSystem.Draft> drafts = new ArrayList<>();

    /**
     * What the tracks of a video are measured by.
     *
     * @param across the width of a pixel in the unit, and {@code down} its height
     * @param cuts the frames that begin a shot
     * @param checked the ids of the tracks that a person checked
     */
    record MeasuredVideo(
            String name,
            LabelledFrames labelled,
            FrameClock clock,
            double across,
            double down,
            String unit,
            Set<Integer> cuts,
            Set<Long> checked,
            List<Zone> zones,
            List<Line> lines) {}

    private TableExport(Export export) {
        this.export = export;
        dataset = export.dataset();
        options = export.table();
        classes = dataset.categoryNames();
    }

    static long write(Export export) {
        return export.images().with(new TableExport(export)::write);
    }

    private long write(DatasetImages images) {
        // What does not fit a video is refused before any row is written.
        for (LabelledVideo video : dataset.videos()) {
            zones(video);
            lines(video);
        }
        boolean ascii = isAscii();
        long objects = 0;
        try (Closer files = Closer.create()) {
            try (Table<MeasuredTrack> positions = positions();
                    Table<MeasuredTrack> tracks = tracks()) {
                open(positions, "positions", "", ascii, files);
                open(tracks, "tracks", "-tracks", ascii, files);
                for (LabelledVideo video : dataset.videos()) {
                    MeasuredVideo measured = measured(video, images);
                    for (LabelledTrack track : dataset.eachTrack(video)) {
                        MeasuredTrack row = new MeasuredTrack(measured, track);
                        while (row.advance()) {
                            positions.write(row);
                        }
                        if (row.frames > 0) {
                            tracks.write(row);
                            objects++;
                        }
                    }
                }
            }
            drafts.forEach(FileSystem.Draft::commit);
        } catch (IOException e) {
            throw FlowCutException.storage(export.target(), "cannot be written: " + e.getMessage(), e);
        }
        if (!untimed.isEmpty()) {
            export.note(untimed.get(0) + (untimed.size() > 1 ? " and " + (untimed.size() - 1) + " more" : "")
                    + ": the frames have no times, and count as 25 a second; --frame-rate gives the true rate");
        }
        return objects;
    }

    /** A folder gets both tables in both formats. A file gets the positions in its format, and the tracks come beside it. */
    private void open(Table<MeasuredTrack> table, String inFolder, String suffix, boolean ascii, Closer files)
            throws IOException {
        boolean folder = !export.isFile(CSV) && !export.isFile(PARQUET);
        OutputFolder output = folder ? export.folder() : export.around();
        String name = folder ? inFolder : Location.stem(export.target().name()) + suffix;
        if (!export.isFile(PARQUET)) {
            table.toCsv(stage(output, name + CSV, files), ascii);
        }
        if (!export.isFile(CSV)) {
            table.toParquet(stage(output, name + PARQUET, files));
        }
    }

    private OutputStream stage(OutputFolder output, String name, Closer files) {
        FileSystem.Draft draft = output.stage(name);
        files.register(draft::close);
        drafts.add(draft);
        return draft.stream();
    }

    private boolean isAscii() {
        CharMatcher ascii = CharMatcher.ascii();
        return ascii.matchesAllOf(classes + " " + options)
                && dataset.videos().stream().allMatch(video -> ascii.matchesAllOf(video.name()));
    }

    private List<Zone> zones(LabelledVideo video) {
        return options.zones().stream().map(zone -> Zone.of(zone, video)).toList();
    }

    private List<Line> lines(LabelledVideo video) {
        return options.lines().stream()
                .map(line -> Line.of(line, video, dataset.videos().get(0)))
                .toList();
    }

    private MeasuredVideo measured(LabelledVideo video, DatasetImages images) {
        Optional<Footage> footage = images.source(video).map(SourceVideo::footage);
        Optional<Scale> own =
                footage.map(Footage::pixelSize).filter(size -> size > 0).map(size -> new Scale(size, "um"));
        FrameClock clock = images.clock(video, options.frameRate());
        if (!clock.isKnown()) {
            untimed.add(video.name());
        }
        Scale scale = options.scale().or(() -> own).orElse(Scale.PIXELS);
        return new MeasuredVideo(
                video.name(),
                dataset.coverage(video).frames(),
                clock,
                scale.length() * (scale.equals(Scale.PIXELS) ? 1 : clock.pixelAspect()),
                scale.length(),
                scale.unit(),
                Set.copyOf(images.source(video).map(SourceVideo::shots).orElse(List.of())),
                dataset.checked(video),
                zones(video),
                lines(video));
    }

    private Table<MeasuredTrack> described(Table<MeasuredTrack> table) {
        return table.whole("track", row -> row.track.id())
                .text("class", row -> classes.get(row.track.category()))
                .number("score", row -> row.track.score())
                .flag("checked", row -> row.video.checked().contains(row.track.id()));
    }

    private Table<MeasuredTrack> positions() {
        Table<MeasuredTrack> table = new Table<MeasuredTrack>()
                .text("video", row -> row.video.name())
                .whole("frame", row -> row.now().frame())
                .number("time", row -> row.now().time());
        described(table)
                .number("x", row -> row.now().shape().x())
                .number("y", row -> row.now().shape().y())
                .number("left", row -> row.now().mask().box().left() * row.video.across())
                .number("top", row -> row.now().mask().box().top() * row.video.down())
                .number("width", row -> row.now().mask().box().width() * row.video.across())
                .number("height", row -> row.now().mask().box().height() * row.video.down())
                .number("area", MeasuredTrack::area)
                .number("major_axis", row -> 4 * Math.sqrt(row.now().shape().major()))
                .number("minor_axis", row -> 4 * Math.sqrt(row.now().shape().minor()))
                .number("orientation", row -> row.now().shape().degrees())
                .number("speed", row -> row.speed)
                .text("unit", row -> row.video.unit());
        if (!options.zones().isEmpty()) {
            table.text("zone", row -> row.zone);
        }
        return options.lines().isEmpty() ? table : table.text("crossing", row -> row.crossing);
    }

    private Table<MeasuredTrack> tracks() {
        Table<MeasuredTrack> table = described(new Table<MeasuredTrack>().text("video", row -> row.video.name()))
                .whole("parent", row -> row.track.parent() == 0 ? null : row.track.parent())
                .whole("first_frame", row -> row.first().frame())
                .whole("last_frame", row -> row.now().frame())
                .number("start_time", row -> row.first().time())
                .number("end_time", row -> row.now().time())
                .whole("frames", row -> row.frames)
                .whole("gaps", row -> row.gaps)
                .number("duration", row -> row.duration)
                .number("distance", row -> row.distance)
                .number("displacement", MeasuredTrack::displacement)
                .number("mean_speed", row -> row.distance / row.timeMoved)
                .number("max_speed", row -> row.maxSpeed)
                .number("mean_area", row -> row.areas / row.frames)
                .text("unit", row -> row.video.unit());
        for (int i = 0; i < options.zones().size(); i++) {
            int zone = i;
            String name = options.zones().get(i).name();
            table.number("time_in_" + name, row -> row.visits.get(zone).seconds)
                    .whole("entries_" + name, row -> row.visits.get(zone).entries)
                    .number("first_in_" + name, row -> row.visits.get(zone).firstTime);
        }
        List<Line> lines = lines(dataset.videos().get(0));
        for (int i = 0; i < 2 * lines.size(); i++) {
            int line = i / 2;
            int direction = i % 2;
            String name = lines.get(line).directions().get(direction);
            table.whole("crossings_" + name, row -> row.crossings.get(line).count(direction));
        }
        return table;
    }
}
