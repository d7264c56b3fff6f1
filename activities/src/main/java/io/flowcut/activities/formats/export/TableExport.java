package io.flowcut.activities.formats.export;

import com.google.common.base.CharMatcher;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.io.Closer;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.LineCrossings.Line;
import io.flowcut.activities.formats.export.ZoneVisits.Zone;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.StoredSummary.SourceVideo;
import io.flowcut.activities.video.arena.Arena;
import io.flowcut.activities.video.arena.ArenaFile;
import io.flowcut.activities.video.arena.Figure;
import io.flowcut.activities.video.arena.FrameRate;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.geom.Line2D;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Two tables of measurements: one with a row for each track and labelled frame, track by track, and one that sums up each track. */
final class TableExport {
    private static final String CSV = ".csv";
    private static final String PARQUET = ".parquet";

    private final Export export;
    private final LabelledDataset dataset;
    private final TableOptions options;
    private final Map<Integer, String> classes;

    /** The videos that each warning is about. */
    private final ListMultimap<String, String> warned = LinkedListMultimap.create();

    /** Each line as it lies in the first video that has it. */
    private final Map<Figure, Line2D> firstLines = new HashMap<>();

    private final List<FileSystem.Draft> drafts = new ArrayList<>();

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
        List<String> zones = new ArrayList<>();
        List<String> directions = new ArrayList<>();
        boolean namedRegions = false;
        Set<ArenaFile.OfVideo> taken = new HashSet<>();
        for (LabelledVideo video : dataset.videos()) {
            entry(video, images).ifPresent(taken::add);
            Arena arena = arena(video, images);
            zones(video, arena).forEach(zone -> addColumn(zones, zone.name()));
            lines(video, arena).forEach(line -> line.directions().forEach(name -> addColumn(directions, name)));
            namedRegions |= !arena.regions().isEmpty();
        }
        options.file().unused(taken).ifPresent(export::note);
        boolean ascii = isAscii();
        boolean regions = namedRegions
                || dataset.videos().stream()
                        .anyMatch(video ->
                                !images.regions(video).orElse(List.of()).isEmpty());
        long objects = 0;
        try (Closer files = Closer.create()) {
            try (Table<MeasuredTrack> positions = withSources(positions(zones, directions));
                    Table<MeasuredTrack> tracks =
                            withSources(tracks(zones, directions)).whole("checked_frames", row -> row.checkedFrames)) {
                if (regions) {
                    positions.whole("region", row -> row.regions.now());
                    tracks.whole("region", row -> row.regions.usual());
                }
                if (namedRegions) {
                    positions.text("region_name", row -> row.video.regionName(row.regions.now()));
                    tracks.text("region_name", row -> row.video.regionName(row.regions.usual()));
                }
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
        for (String warning : warned.keySet()) {
            List<String> videos = warned.get(warning);
            export.note(videos.get(0) + (videos.size() > 1 ? " and " + (videos.size() - 1) + " more" : "") + ": "
                    + warning);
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

    /** Videos with arenas of their own share the columns of one name, whatever its case. */
    private static void addColumn(List<String> columns, String name) {
        if (columns.stream().noneMatch(name::equalsIgnoreCase)) {
            columns.add(name);
        }
    }

    private static FrameSize size(LabelledVideo video) {
        return new FrameSize(video.width(), video.height());
    }

    private Optional<ArenaFile.OfVideo> entry(LabelledVideo video, DatasetImages images) {
        return options.file()
                .own(video.name(), images.source(video).map(SourceVideo::digest).orElse(""));
    }

    private Arena drawn(LabelledVideo video, DatasetImages images) {
        return options.file().of(entry(video, images));
    }

    private Arena arena(LabelledVideo video, DatasetImages images) {
        Arena drawn = drawn(video, images);
        return (drawn.fits(size(video)) ? drawn : Arena.NONE).with(options.given());
    }

    private static List<Zone> zones(LabelledVideo video, Arena arena) {
        return arena.zones().stream()
                .map(zone -> new Zone(zone.name(), zone.area(video.name(), size(video))))
                .toList();
    }

    private List<Line> lines(LabelledVideo video, Arena arena) {
        List<Line> lines = new ArrayList<>();
        for (Figure line : arena.lines()) {
            Line2D ends = line.line(video.name(), size(video));
            lines.add(Line.of(line.name(), ends, firstLines.computeIfAbsent(line, any -> ends)));
        }
        return lines;
    }

    private MeasuredVideo measured(LabelledVideo video, DatasetImages images) {
        Consumer<String> warn = warning -> warned.put(warning, video.name());
        drawn(video, images)
                .size()
                .filter(size -> !size.equals(size(video)))
                .ifPresent(size -> warn.accept("the arena was drawn on frames of " + size
                        + " pixels, and does not apply to another size; draw one for this video"));
        Arena arena = arena(video, images);
        Optional<List<Rle>> regions = arena.regions().isEmpty()
                ? images.regions(video)
                : Optional.of(arena.regions().stream()
                        .map(region -> region.mask(video.name(), size(video)))
                        .toList());
        if (regions.isEmpty()) {
            warn.accept("the column region needs the labels' artifacts, which are gone; use --zone instead");
        }
        return new MeasuredVideo(
                video.name(),
                dataset.coverage(video).frames(),
                new Calibrator(images, arena.frameRate().map(FrameRate::perSecond), arena.scale(), warn).of(video),
                Set.copyOf(images.source(video).map(SourceVideo::shots).orElse(List.of())),
                dataset.checked(video),
                zones(video, arena),
                lines(video, arena),
                regions.orElse(List.of()),
                arena.regions().stream().map(Figure::name).toList());
    }

    private Table<MeasuredTrack> described(
            Table<MeasuredTrack> table,
            ToDoubleFunction<MeasuredTrack> score,
            Function<MeasuredTrack, Boolean> checked) {
        return table.whole("track", row -> row.track.id())
                .text("class", row -> classes.get(row.track.category()))
                .number("score", score)
                .flag("checked", checked);
    }

    /** A time or a speed, which is empty for a video whose frame rate is not known. */
    private static ToDoubleFunction<MeasuredTrack> timed(ToDoubleFunction<MeasuredTrack> cell) {
        return row -> row.video.clock().isKnown() ? cell.applyAsDouble(row) : Double.NaN;
    }

    /** Columns that a release adds come after all of the earlier ones, since programs count them. */
    private static Table<MeasuredTrack> withSources(Table<MeasuredTrack> table) {
        return table.text("time_source", row -> row.video.calibration().timeSource())
                .text("scale_source", row -> row.video.calibration().scaleSource());
    }

    private Table<MeasuredTrack> positions(List<String> zones, List<String> directions) {
        Table<MeasuredTrack> table = new Table<MeasuredTrack>()
                .text("video", row -> row.video.name())
                .whole("frame", row -> row.now().frame())
                .number("time", timed(row -> row.now().time()));
        described(table, MeasuredTrack::score, MeasuredTrack::isChecked)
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
                .number("speed", timed(row -> row.speed))
                .text("unit", row -> row.video.unit());
        if (!zones.isEmpty()) {
            table.text("zone", row -> row.zone);
        }
        return directions.isEmpty() ? table : table.text("crossing", row -> row.crossing);
    }

    private Table<MeasuredTrack> tracks(List<String> zones, List<String> directions) {
        Table<MeasuredTrack> table = described(
                        new Table<MeasuredTrack>().text("video", row -> row.video.name()),
                        row -> row.scores / row.frames,
                        row -> row.checkedFrames == row.frames)
                .whole("parent", row -> row.track.parent() == 0 ? null : row.track.parent())
                .whole("first_frame", row -> row.first().frame())
                .whole("last_frame", row -> row.now().frame())
                .number("start_time", timed(row -> row.first().time()))
                .number("end_time", timed(row -> row.now().time()))
                .whole("frames", row -> row.frames)
                .whole("gaps", row -> row.gaps)
                .number("duration", timed(row -> row.duration))
                .number("distance", MeasuredTrack::distance)
                .number("displacement", MeasuredTrack::displacement)
                .number("mean_speed", timed(row -> row.distance() / row.timeMoved))
                .number("max_speed", timed(row -> row.maxSpeed))
                .number("mean_area", row -> row.areas / row.frames)
                .text("unit", row -> row.video.unit());
        for (String zone : zones) {
            table.number(
                            "time_in_" + zone,
                            timed(row -> row.visits(zone).map(in -> in.seconds).orElse(Double.NaN)))
                    .whole(
                            "entries_" + zone,
                            row -> row.visits(zone).map(in -> in.entries).orElse(null))
                    .number(
                            "first_in_" + zone,
                            timed(row ->
                                    row.visits(zone).map(in -> in.firstTime).orElse(Double.NaN)));
        }
        directions.forEach(direction -> table.whole("crossings_" + direction, row -> row.crossings(direction)));
        return table;
    }
}
