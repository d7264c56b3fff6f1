package io.flowcut.activities.formats.export;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledTrack;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.SeenObjects.SeenObject;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Bisection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.imageio.stream.MemoryCacheImageOutputStream;
import org.apache.commons.lang3.function.FailableBiConsumer;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Tasks for Label Studio with predictions in them. Its template for video has boxes and no masks, that for images has masks and no
 * tracks; so there are both: video.json with a task for each video, and images.json with one for each frame, beside them the templates
 * video.xml and images.xml, and the images. Tasks name these as files below the folder that this one lies in.
 */
final class LabelStudioExport {
    private static final String MODEL = "FlowCut";
    private static final String IMAGES = "images.json";
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** The bits that the length of a run may have. */
    private static final int[] LENGTHS = {3, 4, 8, 16};

    private static final int LONGEST_RUN = 1 << 16;

    private final LabelledDataset dataset;
    private final Map<Integer, String> classes;
    private final DatasetImages images;
    private final FramePipeline pipeline;
    private final OutputFolder output;
    private final String root;

    /** Frames a second of the copy of each video, by its name. */
    private final Map<String, Double> rates = new HashMap<>();

    private long objects;

    private record EncodedFrame(Mat planes, String task) {}

    private LabelStudioExport(Export export, DatasetImages images, FramePipeline pipeline, OutputFolder output) {
        dataset = export.dataset();
        classes = dataset.categoryNames();
        this.images = images;
        this.pipeline = pipeline;
        this.output = output;
        dataset.videos().forEach(video -> rates.put(video.name(), new FrameRates(export, images).played(video)));
        root = "/data/local-files/?d=" + encoded(export.out().name()) + "/";
    }

    static long write(Export export) {
        return export.toImageFolder(
                (images, pipeline, folder) -> new LabelStudioExport(export, images, pipeline, folder).writeAll());
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private long writeAll() {
        output.write("video.json", out -> tasks(out, this::writeVideo));
        output.write(IMAGES, out -> tasks(out, this::writeImages));
        String labels = classes.values().stream()
                .map(name -> "<Label value=\"" + escaped(name) + "\"/>")
                .collect(Collectors.joining());
        output.write("video.xml", """
                <View>
                  <Labels name="label" toName="video">%s</Labels>
                  <Video name="video" value="$video" frameRate="%s"/>
                  <VideoRectangle name="box" toName="video"/>
                </View>
                """.formatted(labels, rateOfTemplate()));
        output.write("images.xml", """
                <View>
                  <Image name="image" value="$image" zoom="true"/>
                  <BrushLabels name="mask" toName="image">%s</BrushLabels>
                </View>
                """.formatted(labels));
        return objects;
    }

    /** A project has one template. Where the videos differ in their rates, it takes that of each task. */
    private String rateOfTemplate() {
        Set<Double> distinct = Set.copyOf(rates.values());
        return distinct.size() == 1 ? distinct.iterator().next().toString() : "$fps";
    }

    private double rate(LabelledVideo video) {
        return Objects.requireNonNull(rates.get(video.name()));
    }

    private void tasks(OutputStream out, FailableBiConsumer<JsonGenerator, LabelledVideo, IOException> ofVideo)
            throws IOException {
        try (JsonGenerator json = Json.COMPACT.createGenerator(out)) {
            json.writeStartArray();
            for (LabelledVideo video : dataset.videos()) {
                ofVideo.accept(json, video);
            }
            json.writeEndArray();
        }
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
    }

    private void writeVideo(JsonGenerator json, LabelledVideo video) throws IOException {
        // The copy of the video has the labelled frames alone.
        int[] labelled = dataset.labelledFrames(video);
        List<LabelledTrack> tracks = dataset.tracks(video).stream()
                .flatMap(track -> track.in(frame -> Arrays.binarySearch(labelled, frame) >= 0).stream())
                .toList();
        List<JsonNode> result = ComputedList.of(tracks, track -> {
            ObjectNode region = region(NODES.objectNode(), track, "videorectangle", "box", "video");
            ObjectNode value = region.putObject("value");
            value.put("framesCount", labelled.length).put("duration", labelled.length / rate(video));
            value.putArray("labels").add(classes.get(track.category()));
            List<TrackMask> masks = ComputedList.of(
                    track.masks(),
                    mask -> new TrackMask(Arrays.binarySearch(labelled, mask.frame()), mask.mask(), mask.score()));
            value.set("sequence", new ArrayNode(NODES, new ComputedList<>(masks.size(), i -> box(masks, i, video))));
            return region;
        });
        String url = root + "videos/" + encoded(video.fileName()) + ".mp4";
        json.writeTree(
                task(NODES.objectNode().put("video", url).put("fps", rate(video)), new ArrayNode(NODES, result)));
        objects += tracks.size();
    }

    /** Frames count from 1 there; after a keyframe that is not enabled the object is gone. */
    private JsonNode box(List<TrackMask> masks, int index, LabelledVideo video) {
        TrackMask mask = masks.get(index);
        boolean last = index == masks.size() - 1 || masks.get(index + 1).frame() > mask.frame() + 1;
        ObjectNode keyframe = NODES.objectNode();
        int[] box = mask.mask().boundingBox();
        keyframe.put("frame", mask.frame() + 1).put("enabled", !last).put("rotation", 0);
        keyframe.put("x", 100.0 * box[0] / video.width()).put("y", 100.0 * box[1] / video.height());
        keyframe.put("width", 100.0 * box[2] / video.width()).put("height", 100.0 * box[3] / video.height());
        return keyframe.put("time", (mask.frame() + 1) / rate(video));
    }

    private void writeImages(JsonGenerator json, LabelledVideo video) {
        String name = video.fileName();
        SeenObjects seen = new SeenObjects(dataset, video);
        List<String> names = dataset.frameNames(video);
        try (WorkFolder work = new WorkFolder()) {
            Path mp4 = work.path().resolve("video.mp4");
            try (DatasetImages.Frames frames = images.open(video);
                    Mp4Writer writer = frames.mp4(mp4, video, rate(video))) {
                for (int frame : dataset.labelledFrames(video)) {
                    String file = Location.stemOfPath(names.get(frame)) + ".jpg";
                    String url = root + "images/" + encoded(name) + "/" + encoded(file);
                    Supplier<RgbImage> decoded = frames.read(frame);
                    Supplier<EncodedFrame> encoding = () -> {
                        RgbImage image = seen.painted(decoded.get().resized(video.width(), video.height()), frame);
                        DatasetImages.write(output, "images/" + name + "/" + file, image);
                        ArrayNode masks = NODES.arrayNode();
                        seen.in(frame).forEach(object -> mask(masks.addObject(), object, video));
                        return new EncodedFrame(
                                writer.planes(image),
                                task(NODES.objectNode().put("image", url), masks)
                                        .toString());
                    };
                    Consumer<EncodedFrame> writing = result -> {
                        writer.add(result.planes());
                        try {
                            json.writeRawValue(result.task());
                        } catch (IOException e) {
                            throw FlowCutException.storage(IMAGES, "cannot be written: " + e.getMessage(), e);
                        }
                    };
                    pipeline.add(
                            video, encoding, writing, result -> result.planes().close());
                }
                pipeline.finish();
            }
            output.copy(Location.of(mp4), "videos/" + name + ".mp4");
        }
    }

    private void mask(ObjectNode node, SeenObject object, LabelledVideo video) {
        region(node, object.track(), "brushlabels", "mask", "image");
        node.put("original_width", video.width()).put("original_height", video.height());
        node.put("image_rotation", 0);
        ObjectNode value = node.putObject("value").put("format", "rle");
        value.putArray("brushlabels").add(classes.get(object.track().category()));
        ArrayNode rle = value.putArray("rle");
        for (byte packed : packed(object.mask().decode().pixels())) {
            rle.add(packed & 0xff);
        }
    }

    private static ObjectNode region(ObjectNode node, LabelledTrack track, String type, String from, String to) {
        node.put("id", "track-" + track.id()).put("type", type);
        return node.put("from_name", from).put("to_name", to).put("score", track.score());
    }

    private static ObjectNode task(ObjectNode data, ArrayNode result) {
        ObjectNode task = NODES.objectNode();
        task.set("data", data);
        task.putArray("predictions").addObject().put("model_version", MODEL).set("result", result);
        return task;
    }

    /**
     * A mask as Label Studio's brush keeps it: an image with four equal bytes a pixel, packed by rle-pack of thi.ng/umbrella. After the
     * header come runs: a bit 1, the number of the size of the length, the length less 1, and the value.
     */
    private static byte[] packed(byte[] pixels) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (MemoryCacheImageOutputStream bits = new MemoryCacheImageOutputStream(packed)) {
            bits.writeInt(4 * pixels.length);
            bits.writeBits(8 - 1, 5);
            for (int length : LENGTHS) {
                bits.writeBits(length - 1, 4);
            }
            for (int start = 0, end = 0; start < pixels.length; start = end) {
                int limit = Math.min(pixels.length, start + LONGEST_RUN / 4);
                int change = Arrays.mismatch(pixels, start, limit - 1, pixels, start + 1, limit);
                end = change < 0 ? limit : start + change + 1;
                int length = 4 * (end - start);
                int size = Bisection.count(LENGTHS.length, i -> 1 << LENGTHS[i] < length);
                long run = (0b100L | size) << LENGTHS[size] | (length - 1);
                bits.writeBits(run << 8 | (pixels[start] == 0 ? 0 : 255), 3 + LENGTHS[size] + 8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return packed.toByteArray();
    }
}
