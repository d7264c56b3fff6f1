package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OwnOutputs;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.output.OverwriteGuard;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The paths that an export will write, which are known before it begins, so that the {@link OverwriteGuard} can refuse it at once. A file belongs to the export of one source in one
 * format.
 */
public final class ExportTarget {
    private final ExportFormat format;
    private final Export export;
    private final String source;
    private final String part;
    private final Map<String, String> results = new HashMap<>();
    private Location folder;

    /**
     * @param source names the labels that are exported
     * @param part names the video or the split that the user has chosen of them. It does not count for files of single videos
     */
    public ExportTarget(ExportFormat format, Export export, String source, String part) {
        this.format = format;
        this.export = export;
        this.source = format + "\n" + source;
        this.part = this.source + "\n" + part;
        folder = export.target();
        results.putAll(
                switch (format) {
                    case table -> tables();
                    case cvat -> fileOr(".zip", ofEachVideo(".zip"));
                    case mp4 -> fileOr(".mp4", ofEachVideo(".mp4"));
                    case tiff -> fileOr(".tif", ofEachVideo(".tif"));
                    // The exports of several sources share the file with the names of their classes.
                    case mot, mots -> fileOr(".txt", with(ofEachVideo(".txt"), "classes.names", format.toString()));
                    case mot_gt -> fileOr(".txt", ofEachVideo("/gt/gt.txt", "/gt/labels.txt", "/seqinfo.ini"));
                    case davis -> with(ofEachVideo(""), "meta.json", format.toString());
                    case ctc -> ofEachVideo("_RES");
                    case ytvis, rle -> files(export.target().name());
                    case coco -> fileOr(".json", Map.of("", this.part));
                    case yolo, yolo_boxes, labelstudio, ytvis_frames, examples -> Map.of("", this.part);
                });
    }

    /**
     * Writes the export like {@link ExportFormat#write}, unless the guard refuses it, and removes what is left of an earlier one.
     *
     * @param expired the videos that the export leaves out because their files are gone
     */
    public long write(boolean replace, Set<String> expired) {
        OverwriteGuard guard = new OverwriteGuard(export.files(), folder, replace);
        EarlierExports earlier = new EarlierExports(export, folder, expired);
        // The formats that take a whole folder are those with frames.
        boolean hasFrames = results.containsKey("");
        if (hasFrames) {
            guard.requireOwn(results);
            guard.requireKept(earlier::lostFrames);
        }
        Set<String> written = new HashSet<>();
        long objects = guard.write(results, earlier::isOfExpiredVideo, draft -> {
            long count = format.write(export.into(draft));
            written.addAll(draft.paths());
            OwnOutputs.exported(export.files(), folder, written);
            if (hasFrames) {
                earlier.addVideos();
            }
            return count;
        });
        if (hasFrames) {
            earlier.forgetOtherVideos();
        }
        if (folder.equals(export.target())) {
            earlier.noteOtherFiles(written);
        }
        return objects;
    }

    private Map<String, String> tables() {
        for (String ending : List.of(".csv", ".parquet")) {
            if (export.isFile(ending)) {
                String name = export.target().name();
                return files(name, Location.stem(name) + "-tracks" + ending);
            }
        }
        return Map.of("positions.csv", part, "positions.parquet", part, "tracks.csv", part, "tracks.parquet", part);
    }

    private Map<String, String> fileOr(String ending, Map<String, String> inFolder) {
        return export.isFile(ending) ? files(export.target().name()) : inFolder;
    }

    /** The target and the files beside it. */
    private Map<String, String> files(String... names) {
        folder = export.target().parent();
        Map<String, String> paths = new HashMap<>();
        List.of(names).forEach(name -> paths.put(name, part));
        return paths;
    }

    private Map<String, String> ofEachVideo(String... endings) {
        Map<String, String> paths = new HashMap<>();
        for (LabelledVideo video : export.dataset().videos()) {
            List.of(endings).forEach(ending -> paths.put(video.fileName() + ending, source));
        }
        return paths;
    }

    private static Map<String, String> with(Map<String, String> paths, String path, String result) {
        paths.put(path, result);
        return paths;
    }
}
