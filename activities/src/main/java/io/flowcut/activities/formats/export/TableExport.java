package io.flowcut.activities.formats.export;

import com.google.common.base.CharMatcher;
import com.google.common.io.Closer;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.LineCrossings.Line;
import io.flowcut.activities.formats.export.Table.Rows;
import io.flowcut.activities.formats.export.TableOptions.Scale;
import io.flowcut.activities.output.LabelRun.SourceVideo;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.LabelledFrames;
import java.awt.Shape;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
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
    private long objects;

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
            TableOptions options,
            List<Shape> zones,
            List<Line> lines) {}

    private TableExport(Export export) {
        this.export = export;
        dataset = export.dataset();
        options = export.table();
        classes = dataset.categoryNames();
    }

    static long write(Export export) {
        return export.withImages(new TableExport(export)::write);
    }

    private long write(DatasetImages images) {
        // What does not fit a video is refused before any row is written.
        for (LabelledVideo video : dataset.videos()) {
            zones(video);
            lines(video);
        }
        try (Closer files = Closer.create()) {
            try (Closer tables = Closer.create()) {
                List<Rows<MeasuredTrack>> positions = open(positions(), "positions", "", files, tables);
                List<Rows<MeasuredTrack>> tracks = open(tracks(), "tracks", "-tracks", files, tables);
                for (LabelledVideo video : dataset.videos()) {
                    MeasuredVideo measured = measured(video, images);
                    dataset.tracks(video, track -> write(new MeasuredTrack(measured, track), positions, tracks));
                }
            }
            drafts.forEach(FileSystem.Draft::commit);
        } catch (IOException | UncheckedIOException e) {
            throw FlowCutException.storage(export.target(), "cannot be written: " + e.getMessage(), e);
        }
        if (!untimed.isEmpty()) {
            export.note(untimed.get(0) + (untimed.size() > 1 ? " and " + (untimed.size() - 1) + " more" : "")
                    + ": the frames have no times, and count as 25 a second; --frame-rate gives the true rate");
        }
        return objects;
    }

    private void write(MeasuredTrack track, List<Rows<MeasuredTrack>> positions, List<Rows<MeasuredTrack>> tracks) {
        while (track.advance()) {
            add(track, positions);
        }
        if (track.frames > 0) {
            add(track, tracks);
            objects++;
        }
    }

    private static void add(MeasuredTrack row, List<Rows<MeasuredTrack>> tables) {
        try {
            for (Rows<MeasuredTrack> table : tables) {
                table.add(row);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A folder gets both tables in both formats. A file gets the positions in its format, and the tracks come beside it. */
    private List<Rows<MeasuredTrack>> open(
            Table<MeasuredTrack> table, String inFolder, String suffix, Closer files, Closer tables)
            throws IOException {
        boolean folder = !export.isFile(CSV) && !export.isFile(PARQUET);
        List<Rows<MeasuredTrack>> opened = new ArrayList<>();
        for (String ending : List.of(CSV, PARQUET)) {
            if (folder || export.isFile(ending)) {
                FileSystem.Draft draft = folder
                        ? export.folder().stage(inFolder + ending)
                        : export.around().stage(Location.stem(export.target().name()) + suffix + ending);
                files.register(draft::close);
                drafts.add(draft);
                OutputStream out = draft.stream();
                Rows<MeasuredTrack> rows = ending.equals(CSV) ? table.csv(out, isAscii()) : table.parquet(out);
                tables.register(rows);
                opened.add(rows);
            }
        }
        return opened;
    }

    private boolean isAscii() {
        return CharMatcher.ascii().matchesAllOf(classes + " " + options + dataset.videos());
    }

    private List<Shape> zones(LabelledVideo video) {
        return options.zones().stream()
                .map(zone -> ZoneVisits.shape(zone, video))
                .toList();
    }

    private List<Line> lines(LabelledVideo video) {
        return options.lines().stream()
                .map(line -> Line.of(line, video, dataset.videos().get(0)))
                .toList();
    }

    private MeasuredVideo measured(LabelledVideo video, DatasetImages images) {
        Optional<Footage> footage = images.source(video).map(SourceVideo::footage);
        Optional<Double> rate = footage.map(Footage::frameInterval)
                .filter(seconds -> seconds > 0)
                .map(seconds -> 1 / seconds);
        Optional<Scale> own =
                footage.map(Footage::pixelSize).filter(size -> size > 0).map(size -> new Scale(size, "um"));
        FrameClock clock = images.clock(video, options.frameRate().or(() -> rate));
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
                options,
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
                .number(
                        "displacement",
                        row -> row.now().shape().apart(row.first().shape()))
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
        for (int i = 0; i < lines.size(); i++) {
            int line = i;
            List<String> names = lines.get(i).directions();
            table.whole(
                            "crossings_" + names.get(0),
                            row -> row.crossings.get(line).count(0))
                    .whole(
                            "crossings_" + names.get(1),
                            row -> row.crossings.get(line).count(1));
        }
        return table;
    }
}
