package io.flowcut.activities.corrections;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.output.Estimate;
import io.flowcut.activities.output.Estimate.Share;
import io.flowcut.workflows.video.VideoResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks and frames that were drawn from the labels of an output, each with the same chance, and a person's verdicts on them. They are judged
 * in their random order, so the person may stop at any time.
 *
 * @param videos a {@linkplain #key key} for each video that it was drawn from. It says nothing about videos that were added or labelled again since
 * @param labels a digest of the labels with their corrections
 * @param drawn the day
 */
public record Sample(List<String> videos, String labels, String drawn, List<Item> tracks, List<Item> frames) {
    private static final int DIGITS = 16;
    private static final Logger log = LoggerFactory.getLogger(Sample.class);

    /** No video id begins like it. */
    private static final String FILE = "_sample.verdicts";

    /**
     * A track or a frame.
     *
     * @param number of the track, or of the frame
     * @param look a digest that tells whether its labels are still those that were drawn
     * @param objects how many the verdict is about: 1 for a track, and those with and without a mask for a frame; -1 without a verdict
     * @param faults 1 for a wrong track, and the missed objects of a frame
     */
    public record Item(String video, int number, String look, int objects, int faults) {
        public static Item open(String video, int number, String look) {
            return new Item(video, number, look, -1, 0);
        }

        public Item judged(int objects, int faults) {
            return new Item(video, number, look, objects, faults);
        }

        public boolean hasVerdict() {
            return objects >= 0;
        }
    }

    /** Identifies the tracks that were found in a video, before any correction. */
    public static String key(VideoResult found) {
        return new Sha256()
                .text(found.videoId())
                .text(found.tracks().sha256())
                .hex()
                .substring(0, DIGITS);
    }

    /**
     * The sample of an output folder, if it has one.
     *
     * @param found its videos before any correction
     */
    public static Optional<Sample> read(FileSystem files, Location output, Iterable<VideoResult> found) {
        Location file = file(output);
        Optional<byte[]> content = files.read(file);
        if (content.isEmpty()) {
            return Optional.empty();
        }
        try {
            JsonNode json = Json.COMPACT.readTree(content.get());
            if (json instanceof ObjectNode fields && fields.has("labelling")) {
                List<String> videos = videosOf(fields.remove("labelling").asText(), found);
                fields.set("videos", Json.COMPACT.valueToTree(videos));
            }
            return Optional.ofNullable(Json.complete(Sample.class).readValue(json));
        } catch (IOException e) {
            // A run reads this after its labels are in place, when it is too late to refuse it.
            log.warn("{}: is damaged, so there is no estimate", file);
            return Optional.empty();
        }
    }

    /** Earlier samples have one digest of all their videos instead of a list. Videos that were appended since come after those. */
    private static List<String> videosOf(String labelling, Iterable<VideoResult> found) {
        Sha256 digest = new Sha256();
        List<String> keys = new ArrayList<>();
        for (VideoResult video : found) {
            keys.add(key(video));
            if (digest.text(video.videoId())
                    .text(video.tracks().sha256())
                    .hexSoFar()
                    .equals(labelling)) {
                return keys;
            }
        }
        return List.of();
    }

    /** The ids of those videos that still have the tracks which it was drawn from. Its items in these are a random sample of them. */
    public Set<String> covered(Iterable<VideoResult> found) {
        Set<String> keys = Set.copyOf(videos);
        return Streams.stream(found)
                .filter(video -> keys.contains(key(video)))
                .map(VideoResult::videoId)
                .collect(Collectors.toSet());
    }

    public void write(FileSystem files, Location output) {
        files.write(file(output), out -> out.write(Json.line(this)));
    }

    private static Location file(Location output) {
        return output.resolve(OutputNames.CHECKED).resolve(FILE);
    }

    /**
     * The estimate for the {@linkplain #covered covered} videos; empty before the first verdict on one of them.
     *
     * @param found the videos of the output before any correction
     */
    public Optional<Estimate> estimate(Iterable<VideoResult> found) {
        Set<String> covered = covered(found);
        Predicate<Item> counts = item -> item.hasVerdict() && covered.contains(item.video());
        List<Item> judged = tracks.stream().filter(counts).toList();
        List<Item> seen = frames.stream().filter(counts).toList();
        int all = Iterables.size(found);
        Estimate.Scope scope = covered.size() == all ? null : new Estimate.Scope(covered.size(), all);
        int right = (int) judged.stream().filter(track -> track.faults() == 0).count();
        Share precision = judged.isEmpty() ? null : Share.of(right, judged.size());
        int[] faults = seen.stream().mapToInt(Item::faults).toArray();
        int[] objects = seen.stream().mapToInt(Item::objects).toArray();
        Share missed = Arrays.stream(objects).allMatch(count -> count == 0) ? null : Share.ofClusters(faults, objects);
        return precision == null && missed == null
                ? Optional.empty()
                : Optional.of(new Estimate(drawn, precision, missed, scope));
    }
}
