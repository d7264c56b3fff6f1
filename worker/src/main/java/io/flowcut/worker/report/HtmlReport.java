package io.flowcut.worker.report;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Iterables;
import com.google.common.io.Resources;
import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.SpillFile;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.output.ContactSheet;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Writes one page that holds everything it shows: images as data URIs, masks as run lengths, style and script inline.
 * It is written frame by frame, so memory does not grow with the run; the number of images is bounded, evenly spread
 * over the videos and their frames. Another attempt goes on with the next track of the video that was in work.
 *
 * @param opener opens the frames of a video
 * @param checked says what people corrected in a video
 */
public record HtmlReport(
        Function<VideoInfo, FrameSource> opener, Function<VideoInfo, Corrections> checked, StepProgress progress) {
    /** Images that one page holds at most; about 30 KiB each. */
    static final int MAX_IMAGES = 1200;

    static final int MAX_IMAGES_A_VIDEO = 240;
    /** Videos with images at most. */
    static final int MAX_VIDEOS = 300;

    /** Frames of the image sheet, as far as there are no more videos. */
    private static final int SHEET = 12;

    /** Videos in the table at most. */
    static final int MAX_LISTED = 1000;

    /** Longer side of an image on the page, in pixels. */
    public static final int SIDE = 640;

    private static final ObjectMapper JSON =
            new ObjectMapper(new JsonFactory().setCharacterEscapes(new ScriptSafeEscapes()));

    /**
     * Writes {@code report.html} into the output folder of a run: a reader sees the old page or the new one. Beside it comes
     * {@code labels.png}, some frames with their labels.
     *
     * @param videos the labelled videos in the order of {@code summary.videos()}
     * @throws FlowCutException of type Storage when the page cannot be written
     */
    public Path write(Path out, RunSummary summary, Iterable<VideoResult> videos, ArtifactStore store) {
        Path page = out.resolve(OutputNames.REPORT);
        // The sections wait beside the page, since an import or a review may have no scratch folder.
        return Checkpoint.withinTask(store, "report " + summary.digests(), out, progress, checkpoint -> {
            Sections sections = writeSections(summary, videos, new EarlierImages(page, summary), store, checkpoint);
            writePage(out, summary, sections, checkpoint.spill());
            return page;
        });
    }

    /** The videos of the page so far. */
    private static final class Sections {
        /** The records of the spill file that hold their JSON. */
        private final List<Long> records = new ArrayList<>();

        private final ContactSheet sheet = new ContactSheet();
        private final int[] histogram = new int[VideoExcerpt.HISTOGRAM_BINS];
        private int videos;
        private boolean unlisted;
    }

    private Sections writeSections(
            RunSummary summary,
            Iterable<VideoResult> videos,
            EarlierImages earlier,
            ArtifactStore store,
            Checkpoint checkpoint) {
        int shown = Math.min(MAX_VIDEOS, summary.counts().videos());
        MaskSpill spill = MaskSpill.of(checkpoint);
        Iterable<VideoResult> first = Outcomes.prefetched(
                store,
                Iterables.limit(videos, shown),
                video -> List.of(video.info().index(), video.tracks()));
        return checkpoint.loop("videos in the report", first, Sections::new, (sections, video) -> {
            VideoInfo info = video.info();
            VideoExcerpt.Layout layout = layout(info.labelled(), sections.videos, shown);
            VideoExcerpt excerpt = VideoExcerpt.read(store, video, layout, spill, checkpoint);
            OutputStream records = checkpoint.spill().appending(sections.records::add);
            try (JsonGenerator out = JSON.createGenerator(new OutputStreamWriter(records, StandardCharsets.UTF_8));
                    FrameSource opened = opener.apply(info)) {
                out.writeRaw(sections.videos++ == 0 ? "" : ",");
                SheetFrames frames = new SheetFrames(
                        opened, sections.sheet, video.videoId(), excerpt.sheetTracks(), layout.onSheet());
                new VideoSection(video, excerpt.listed(), checked.apply(info), View.of(info, store), SIDE)
                        .write(
                                out,
                                frames,
                                layout.images(),
                                earlier.of(video.videoId()),
                                excerpt.timelines(),
                                excerpt.overview(FrameClock.of(info, store)));
                frames.finish();
            } catch (IOException e) {
                throw FlowCutException.storage(OutputNames.REPORT, "cannot be written: " + e.getMessage(), e);
            }
            Arrays.setAll(sections.histogram, bin -> sections.histogram[bin] + excerpt.histogram()[bin]);
            sections.unlisted |= !excerpt.listsAll();
        });
    }

    /** For the video with a number among so many that are shown. */
    private static VideoExcerpt.Layout layout(LabelledFrames labelled, int number, int shown) {
        int images = Math.min(MAX_IMAGES_A_VIDEO, Math.max(4, MAX_IMAGES / shown));
        int onSheet = number % ((shown + SHEET - 1) / SHEET) == 0 ? Math.max(1, SHEET / shown) : 0;
        return new VideoExcerpt.Layout(
                VideoSection.spread(labelled, images), SheetFrames.spread(labelled, onSheet), shown);
    }

    private static void writePage(Path out, RunSummary summary, Sections sections, SpillFile spill) {
        DiskFiles.FAST.write(Location.of(out.resolve(OutputNames.REPORT)), file -> {
            String[] around = resource("report.html")
                    .replace("@@CSS@@", resource("player.css") + resource("report.css"))
                    .replace("@@SCRIPT@@", script("dom masks names zoom timeline player overview doubts report"))
                    .split("@@DATA@@", 2);
            Writer writer = new OutputStreamWriter(file, StandardCharsets.UTF_8);
            try (JsonGenerator json = JSON.createGenerator(writer.append(around[0]))) {
                json.writeStartObject();
                writeSummary(json, out, summary);
                json.writeArrayFieldStart("videos");
                json.flush();
                for (long record : sections.records) {
                    file.write(spill.read(record));
                }
                json.writeEndArray();
                json.writeObjectField("histogram", sections.histogram);
                json.writeObjectField("warnings", summary.otherWarnings());
                json.writeObjectField("notes", notes(summary.counts().videos(), sections.videos, sections.unlisted));
                json.writeEndObject();
                json.writeRaw(around[1]);
                OutputFolder.of(out).write(OutputNames.PREVIEW, sections.sheet.png());
            }
        });
    }

    private static void writeSummary(JsonGenerator out, Path folder, RunSummary summary) throws IOException {
        out.writeObjectField("summary", summary.listing(MAX_LISTED));
        if (summary.estimate() != null) {
            out.writeStringField("estimate", summary.estimate().text());
        }
        // Labels in S3 have no folder here that could be exported.
        if (DatasetFinder.isLabels(folder)) {
            out.writeStringField("folder", folder.toAbsolutePath().normalize().toString());
        }
    }

    private static List<String> notes(int videos, int shown, boolean unlisted) {
        List<String> notes = new ArrayList<>();
        if (shown < videos) {
            notes.add("images of the first " + shown + " of " + videos
                    + " videos are on this page, and the histogram counts their masks");
        }
        if (videos > MAX_LISTED) {
            notes.add("the first " + MAX_LISTED + " of " + videos + " videos are listed; run.json lists all");
        }
        if (unlisted) {
            notes.add("the first " + VideoExcerpt.MOST_TRACKS
                    + " tracks of a video are listed, and those in its images; the labels have all");
        }
        return notes;
    }

    /** Modules as one, each after those that it imports. */
    private static String script(String modules) throws IOException {
        StringBuilder script = new StringBuilder();
        for (String module : modules.split(" ", -1)) {
            script.append(resource(module + ".js").replaceAll("(?m)^import [^;]*;$", ""));
        }
        return script.toString();
    }

    private static String resource(String name) throws IOException {
        return Resources.toString(Resources.getResource(HtmlReport.class, name), StandardCharsets.UTF_8);
    }

    /** Escapes the characters with which a text from outside could end the script element that holds the data. */
    private static final class ScriptSafeEscapes extends CharacterEscapes {
        @Override
        public int[] getEscapeCodesForAscii() {
            int[] escapes = standardAsciiEscapesForJSON();
            "<>&".chars().forEach(character -> escapes[character] = ESCAPE_CUSTOM);
            return escapes;
        }

        @Override
        public SerializableString getEscapeSequence(int character) {
            return new SerializedString(String.format("\\u%04x", character));
        }
    }
}
