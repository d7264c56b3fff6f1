package io.flowcut.worker.report;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.collect.Iterables;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.output.CollectionChanges;
import io.flowcut.activities.output.ContactSheet;
import io.flowcut.activities.output.FramesOrGrey;
import io.flowcut.activities.output.Outcomes;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.track.VideoTracks;
import io.flowcut.activities.video.FrameClock;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Writes one page that holds everything it shows: images as data URIs, masks as run lengths, style and script inline.
 * It is written frame by frame, so memory does not grow with the run; the number of images is bounded, evenly spread
 * over the videos and their frames.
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

    /** No further video is shown after so many masks, since all masks of a shown video are read. */
    static final int MAX_MASKS = 2_000_000;

    /** Frames of the image sheet, as far as there are no more videos. */
    private static final int SHEET = 12;

    /** Videos in the table at most. */
    static final int MAX_LISTED = 1000;

    private static final int HISTOGRAM_BINS = 20;

    /** Longer side of an image on the page, in pixels. */
    public static final int SIDE = 640;

    private static final Page PAGE =
            new Page("report.html", "player report", "dom ids masks names zoom timeline player overview doubts report");

    /** Where a video was read from, as the user would type it, and the warnings about that video. */
    private record Source(String file, List<String> warnings) {
        static Source of(String uri, List<String> warnings) {
            return new Source(Location.of(uri).toString(), warnings);
        }
    }

    /**
     * Writes {@code report.html} into the output folder of a run: a reader sees the old page or the new one. Beside it comes
     * {@code labels.png}, some frames with their labels.
     *
     * @param labels the folder in which the page will lie beside its labels; empty for labels in S3
     * @param videos those to show, as far as there is room
     * @throws FlowCutException of type Storage when the page cannot be written
     */
    public Path write(
            Path out, Optional<Path> labels, OutputSummary summary, Iterable<VideoResult> videos, ArtifactStore store) {
        Path page = out.resolve(OutputNames.REPORT);
        EarlierImages earlier = new EarlierImages(labels.orElse(out).resolve(OutputNames.REPORT), summary);
        DiskFiles.FAST.write(
                Location.of(page),
                file -> PAGE.write(file, json -> {
                    ContactSheet sheet = writeData(json, labels, earlier, summary, videos, store);
                    OutputFolder.of(out).write(OutputNames.PREVIEW, sheet.png());
                }));
        return page;
    }

    /** A page that was written, with an image of the method's stages above its videos. */
    public static String withStages(String page, byte[] png) {
        String viewer = "<section id=\"viewer\"";
        try {
            String section = Page.resource("method.html")
                    .replace("@@IMAGE@@", Base64.getEncoder().encodeToString(png));
            return page.replace(viewer, section + viewer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns some of the frames with their labels. */
    private ContactSheet writeData(
            JsonGenerator out,
            Optional<Path> labels,
            EarlierImages earlier,
            OutputSummary summary,
            Iterable<VideoResult> videos,
            ArtifactStore store)
            throws IOException {
        ContactSheet sheet = new ContactSheet();
        int shown = countShown(videos);
        int imagesOfVideo = shown == 0 ? 0 : Math.min(MAX_IMAGES_A_VIDEO, Math.max(4, MAX_IMAGES / shown));
        int[] histogram = new int[HISTOGRAM_BINS];

        out.writeStartObject();
        OutputSummary listing = summary.listing(MAX_LISTED);
        out.writeObjectField("summary", listing);
        Map<String, Source> sources = new LinkedHashMap<>();
        listing.videos().forEach(video -> sources.put(video.videoId(), Source.of(video.uri(), video.warnings())));
        Set<String> warnings = new LinkedHashSet<>(summary.otherWarnings());
        if (summary.estimate() != null) {
            out.writeStringField("estimate", summary.estimate().text());
        }
        // Labels in S3 have no folder here that could be exported.
        if (labels.isPresent()) {
            out.writeStringField(
                    "folder", labels.get().toAbsolutePath().normalize().toString());
        }
        out.writeArrayFieldStart("videos");
        int number = 0;
        boolean unlisted = false;
        List<String> missing = new ArrayList<>();
        Iterable<VideoResult> first = Outcomes.prefetched(
                store,
                Iterables.limit(videos, shown),
                video -> List.of(video.info().index(), video.tracks()));
        for (VideoResult video : first) {
            try (MaskSpill spill = MaskSpill.beside(store, progress)) {
                VideoTracks tracks = VideoTracks.read(store, video, spill);
                tracks.tracks().forEach(track -> track.masks().forEach(mask -> count(histogram, mask.score())));

                VideoInfo info = video.info();
                sources.putIfAbsent(video.videoId(), Source.of(info.source().uri(), info.warnings()));
                // A job that appends warns only about the videos that it has labelled.
                if (video.kept().isPresent()) {
                    info.warnings().forEach(warning -> warnings.add(video.videoId() + ": " + warning));
                }
                int[] keyFrames =
                        VideoIndex.of(info, store) instanceof VideoIndex.File file ? file.keyFrames() : new int[0];
                int most = VideoSection.affordable(
                        info.labelled(), keyFrames, (long) info.width() * info.height(), imagesOfVideo);
                List<Integer> images = VideoSection.spread(info.labelled(), keyFrames, most);
                List<Track> listed = VideoSection.listed(tracks.tracks(), images);
                unlisted |= listed.size() < tracks.tracks().size();
                Overview overview =
                        Overview.of(tracks.tracks(), listed, info.labelled(), FrameClock.of(info, store), shown);
                try (FrameSource opened =
                        new FramesOrGrey(info, SIDE, () -> opener.apply(info), () -> missing.add(video.videoId()))) {
                    int onSheet = number % ((shown + SHEET - 1) / SHEET) == 0 ? Math.max(1, SHEET / shown) : 0;
                    SheetFrames frames = new SheetFrames(opened, sheet, tracks, images, onSheet);
                    new VideoSection(video, listed, checked.apply(info), View.of(info, store), SIDE)
                            .write(out, frames, images, earlier.of(tracks.videoId()), overview);
                    frames.finish();
                }
            }
            number++;
        }
        out.writeEndArray();
        out.writeObjectField("histogram", histogram);
        out.writeObjectField("sources", sources);
        out.writeObjectField("warnings", warnings);
        out.writeObjectField("notes", notes(summary, shown, unlisted, missing));
        out.writeEndObject();
        return sheet;
    }

    private static int countShown(Iterable<VideoResult> videos) {
        int shown = 0;
        long masks = 0;
        for (Iterator<VideoResult> rest = videos.iterator();
                shown < MAX_VIDEOS && masks < MAX_MASKS && rest.hasNext();
                shown++) {
            masks += rest.next().maskCount();
        }
        return shown;
    }

    private static List<String> notes(OutputSummary summary, int shown, boolean unlisted, List<String> missing) {
        int videos = summary.counts().videos();
        List<String> notes = new ArrayList<>();
        if (!missing.isEmpty()) {
            notes.add("videos that are gone, have changed or need storage.extraCodecs are shown in grey: "
                    + CollectionChanges.firstOf(missing));
        }
        if (shown < videos) {
            notes.add("images of the " + (summary.appended() == null ? "first " : "newest ") + shown + " of " + videos
                    + " videos are on this page, and the histogram counts their masks");
        }
        if (videos > MAX_LISTED) {
            notes.add("the first " + MAX_LISTED + " of " + videos + " videos are listed; run.json lists all");
        }
        if (unlisted) {
            notes.add("the first " + VideoSection.MOST_TRACKS
                    + " tracks of a video are listed, and those in its images; the labels have all");
        }
        return notes;
    }

    private static void count(int[] histogram, double score) {
        histogram[Math.min(histogram.length - 1, (int) (score * histogram.length))]++;
    }
}
