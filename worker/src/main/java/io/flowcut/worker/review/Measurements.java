package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.TextFile;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.benchmark.DatasetPart;
import io.flowcut.activities.formats.export.DatasetImages;
import io.flowcut.activities.formats.export.Export;
import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.formats.export.TableOptions;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.video.arena.Arena;
import io.flowcut.activities.video.arena.ArenaFile;
import io.flowcut.activities.video.arena.Figure;
import io.flowcut.activities.video.arena.FrameRate;
import io.flowcut.activities.video.arena.Scale;
import io.flowcut.worker.output.ExportSource;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Keeps what a person draws in the {@code arena.yaml} of the output, and measures the tracks by running the export of tables. Thread-safe. */
final class Measurements {
    private static final String POSITIONS = "table.csv";
    private static final String TRACKS = "table-tracks.csv";

    private final OpenLabels labels;
    private final Publisher publisher;
    private final FileSystem files;
    private final Location file;

    /**
     * The arena of a video, as the page draws it.
     *
     * @param revision changes with the file
     * @param own whether it is this video's alone
     * @param otherSize that of the frames which it was drawn on, if this video has another; it does not apply then
     */
    record Drawn(
            String revision,
            boolean own,
            String otherSize,
            String scale,
            String frameRate,
            List<Shape> zones,
            List<Shape> lines,
            List<Shape> regions) {}

    record Shape(String name, double[] pixels) {}

    /** @param arena is not looked at where a video gives up its own arena */
    record Change(String video, String revision, boolean own, Arena.Written arena) {}

    /**
     * @param rows those of {@code tracks.csv}, its heading first
     * @param notes what the command would say about them
     */
    record Summary(List<List<String>> rows, List<String> notes) {}

    /** The tables of all videos that can be downloaded. */
    enum Table {
        TRACKS,
        POSITIONS
    }

    Measurements(OpenLabels labels, Publisher publisher) {
        this.labels = labels;
        this.publisher = publisher;
        files = labels.storage.files();
        file = labels.output.root().resolve(OutputNames.ARENA);
    }

    private ArenaFile read() {
        return ArenaFile.find(files, file).orElse(ArenaFile.EMPTY);
    }

    private static String revision(ArenaFile arenas) {
        return Sha256.of(arenas.toString());
    }

    Drawn drawn(String id) {
        VideoInfo video = labels.card(id).info();
        FrameSize size = new FrameSize(video.width(), video.height());
        ArenaFile arenas = read();
        Arena stored = arenas.of(id, video.digest());
        Arena arena = stored.fits(size) ? stored : Arena.NONE;
        return new Drawn(
                revision(arenas),
                arenas.own(id, video.digest()).isPresent(),
                stored.fits(size) ? "" : stored.size().orElseThrow().toString(),
                arena.scale().map(Scale::text).orElse(""),
                arena.frameRate().map(FrameRate::text).orElse(""),
                shapes(arena.zones(), size),
                shapes(arena.lines(), size),
                shapes(arena.regions(), size));
    }

    private static List<Shape> shapes(List<Figure> figures, FrameSize size) {
        return figures.stream()
                .map(figure -> new Shape(figure.name(), figure.pixels(size)))
                .toList();
    }

    /**
     * Saves a change for a caller that keeps other writers out.
     *
     * @throws Conflict when the file has changed since the page read it; nothing is saved then
     */
    Drawn save(Change change) {
        String id = change.video();
        VideoInfo video = labels.card(id).info();
        FrameSize size = new FrameSize(video.width(), video.height());
        ArenaFile arenas = read();
        if (!revision(arenas).equals(change.revision())) {
            throw new Conflict("Nothing was saved: " + OutputNames.ARENA
                    + " was changed in another tab or by hand. The page now shows it as it is.");
        }
        Arena arena = change.arena().parse();
        // What the export would refuse is not saved.
        arena.zones().forEach(zone -> zone.area(id, size));
        arena.regions().forEach(region -> region.area(id, size));
        arena.lines().forEach(line -> line.line(id, size));
        if (change.own() || arenas.own(id, video.digest()).isPresent()) {
            arenas.withOwn(id, video.digest(), Optional.of(arena).filter(any -> change.own()))
                    .write(files, file);
        } else if (arenas.all().fits(size)) {
            new ArenaFile(arena.isEmpty() ? Arena.NONE : arena, arenas.videos()).write(files, file);
        } else {
            throw new Conflict("The arena of all videos was drawn on frames of another size. Choose “This video”.");
        }
        return drawn(id);
    }

    Summary summary(String video) {
        try (WorkFolder work = new WorkFolder()) {
            List<String> notes = export(Optional.of(video), work.path());
            byte[] table = files.read(Location.of(work.path().resolve(TRACKS))).orElseThrow();
            List<TextFile.Row> rows = TextFile.rows(TRACKS, TextFile.text(TRACKS, table));
            return new Summary(rows.stream().map(TextFile.Row::cells).toList(), notes);
        }
    }

    Download download(Table table) {
        WorkFolder work = new WorkFolder();
        try {
            export(Optional.empty(), work.path());
            return new Download(work, work.path().resolve(table == Table.TRACKS ? TRACKS : POSITIONS));
        } catch (RuntimeException e) {
            work.close();
            throw e;
        }
    }

    /** Exports the labels once they have all edits, and again if an edit came meanwhile: the labels are replaced under their reader then. */
    private List<String> export(Optional<String> video, Path work) {
        while (true) {
            long before = labels.revisions();
            publisher.await(publisher::isSettled);
            if (publisher.problem().isPresent()) {
                throw new Conflict("The tables would lack your edits: "
                        + publisher.problem().get());
            }
            try {
                List<String> notes = writeTables(video, work);
                if (labels.revisions() == before) {
                    return notes;
                }
            } catch (FlowCutException e) {
                if (labels.revisions() == before && !publisher.isPending()) {
                    throw e;
                }
            }
        }
    }

    /** Without the entries of other videos, which its table would report as unused. */
    private ArenaFile arenasOf(String video) {
        ArenaFile arenas = read();
        return new ArenaFile(
                arenas.all(),
                arenas.own(video, labels.card(video).info().digest()).stream().toList());
    }

    private List<String> writeTables(Optional<String> video, Path work) {
        Location root = labels.output.root();
        DatasetPart dataset =
                ExportSource.open(files, root, Optional.empty(), work).dataset();
        video.ifPresent(dataset::keepVideo);
        Export export = new Export(
                dataset,
                files,
                Location.of(work.resolve(POSITIONS)),
                1,
                TableOptions.NONE.with(video.map(this::arenasOf).orElseGet(this::read)),
                reader -> reader.applyAsLong(new DatasetImages(dataset, root, labels.storage)));
        ExportFormat.table.write(export);
        return export.notes();
    }
}
