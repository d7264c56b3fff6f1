package io.flowcut.activities.image;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The series that an OME-TIFF file belongs to, and the files that it lies in. Its metadata may lie in a further file. */
public final class OmeSet {
    private final Tiff tiff;
    private final Folder folder;
    private final OmeXml own;
    private final OmeXml metadata;
    private final OmeXml.Series series;
    private final Axes axes;

    /** Whether the metadata name one file only, which is then this one, whatever it is called now. */
    private final boolean alone;

    /** The files beside a TIFF file. */
    public interface Folder {
        /** For a file that is read by itself. */
        Folder NONE = name -> Optional.empty();

        /** The caller closes it. */
        Optional<Tiff> open(String name);
    }

    /** @throws FlowCutException of type BadInput when the file of its metadata is damaged */
    OmeSet(Tiff tiff, Tiff.Tags first, Folder folder) {
        this.tiff = tiff;
        this.folder = folder;
        own = new OmeXml(first.description());
        metadata = metadataFile().flatMap(folder::open).map(OmeSet::metadataOf).orElse(own);
        alone = metadata.series().stream()
                        .flatMap(one -> one.runs().stream())
                        .map(run -> run.file() + run.uuid())
                        .distinct()
                        .count()
                == 1;
        // Micro-Manager describes all positions in the file of each.
        series = metadata.series().stream()
                .filter(one -> one.runs().stream().anyMatch(this::isHere))
                .findFirst()
                .orElse(metadata.first());
        axes = series.axes(first.samples());
    }

    /** Empty for a file without OME's metadata, and as for {@link Tiff#ask}. */
    public static Optional<OmeSet> of(FileSystem files, FileSystem.Entry file) {
        return Tiff.ask(
                files,
                file,
                tiff -> Optional.of(tiff.tags(tiff.first()))
                        .filter(first -> OmeXml.isOne(first.description()))
                        .map(first -> new OmeSet(tiff, first, Tiff.beside(files, file.location()))));
    }

    private static OmeXml metadataOf(Tiff file) {
        try (file) {
            return new OmeXml(file.isTiff() ? file.tags(file.first()).description() : file.text());
        }
    }

    private boolean isHere(OmeXml.Run run) {
        if (alone || (!run.uuid().isEmpty() && run.uuid().equals(own.uuid()))) {
            return true;
        }
        return run.file().isEmpty()
                ? run.uuid().isEmpty() && metadata.equals(own)
                : run.file().equals(tiff.fileName());
    }

    public Calibration calibration() {
        return Calibration.ofOme(series.pixels());
    }

    /** The names of the other files that have its planes, whether they are there or not. */
    public Set<String> otherFiles() {
        Set<String> names = new LinkedHashSet<>();
        series.runs().stream().filter(run -> !isHere(run)).forEach(run -> names.add(run.file()));
        names.remove("");
        return names;
    }

    /** The name of the file that has its metadata, where that is another one. */
    public Optional<String> metadataFile() {
        return Optional.of(own.metadataFile()).filter(name -> !name.isEmpty());
    }

    /** Why nothing tells which of its pages are frames. */
    Optional<String> refusal() {
        if (!own.metadataFile().isEmpty() && metadata.series().isEmpty()) {
            return Optional.of("the metadata that distinguish channels from frames are stored in " + own.metadataFile()
                    + "; put that file beside it");
        }
        if (!series.runs().isEmpty() && series.runs().stream().noneMatch(this::isHere)) {
            return Optional.of("holds a part of a set of OME files, in which no file has its name; give it the name"
                    + " that it had, such as " + series.runs().get(0).file());
        }
        return metadata.foldedIntoTime(axes)
                .map(kind -> "has a further axis (" + FlowCutException.oneLine(kind)
                        + ") within its times; save each of its values as a file of its own");
    }

    /** What each file shows, where each has one plane; else empty. */
    public Map<String, TiffStack.Position> singlePlanes() {
        Map<String, TiffStack.Position> planes = new HashMap<>();
        for (OmeXml.Run run : series.runs()) {
            run.firstPlane(axes).ifPresent(index -> planes.put(run.file(), axes.at(index)));
        }
        return planes.size() == series.runs().size() && planes.size() == axes.planes() ? planes : Map.of();
    }

    /** The seconds at which planes were taken, as far as the metadata have them. */
    public Map<TiffStack.Position, Double> times() {
        Map<TiffStack.Position, Double> times = new HashMap<>();
        series.times(axes).forEach((index, time) -> times.put(axes.at(index), time));
        return times;
    }

    /** When the first plane in this file was taken, if the metadata say. */
    public Optional<Double> firstTimeHere() {
        Optional<OmeXml.Run> run = series.runs().stream().filter(this::isHere).findFirst();
        return Optional.ofNullable(
                series.times(axes).get(run.flatMap(one -> one.firstPlane(axes)).orElse(0L)));
    }

    Axes axes() {
        return axes;
    }

    /**
     * The pages of all files by the indices of their planes; none where the metadata do not say.
     *
     * @param here the pages of this file
     * @param warnings is told of files that are missing or damaged
     */
    SortedMap<Long, TiffStack.Page> pages(TiffPages here, Runnable alive, List<String> warnings) {
        SortedMap<Long, TiffStack.Page> pages = new TreeMap<>();
        List<String> missing = new ArrayList<>();
        Map<String, List<OmeXml.Run>> byFile = series.runs().stream()
                .collect(Collectors.groupingBy(
                        run -> isHere(run) ? "" : run.file().isEmpty() ? run.uuid() : run.file(),
                        TreeMap::new,
                        Collectors.toList()));
        byFile.forEach((name, runs) -> {
            Optional<TiffPages> file = name.isEmpty() ? Optional.of(here) : pagesOf(runs.get(0), here, alive);
            if (file.isEmpty()) {
                missing.add(name);
                return;
            }
            for (OmeXml.Run run : runs) {
                run.firstPlane(axes).ifPresent(first -> {
                    long count = Math.min(
                            Math.min(run.count(), axes.planes() - first),
                            file.get().count() - run.firstPage());
                    for (int i = 0; i < count; i++) {
                        long index = first + i;
                        file.get()
                                .place(run.firstPage() + i)
                                .ifPresent(place -> pages.put(index, new TiffStack.Page(name, place)));
                    }
                });
            }
        });
        if (!missing.isEmpty()) {
            String more = missing.size() > 1 ? " and " + (missing.size() - 1) + " more" : "";
            warnings.add("these files of its OME set are missing from its folder: " + missing.get(0) + more);
        }
        return pages;
    }

    /** Empty where the file is missing, or one of another recording has its name. */
    private Optional<TiffPages> pagesOf(OmeXml.Run run, TiffPages here, Runnable alive) {
        return Optional.of(run.file())
                .filter(name -> !name.isEmpty())
                .flatMap(folder::open)
                .flatMap(file -> {
                    try (file) {
                        String uuid = OmeXml.uuidOf(file.tags(file.first()).description());
                        boolean other = !uuid.isEmpty() && !run.uuid().isEmpty() && !uuid.equals(run.uuid());
                        return other
                                ? Optional.empty()
                                : Optional.of(new TiffPages(file, here.first(), Integer.MAX_VALUE, alive));
                    }
                });
    }
}
