package io.flowcut.activities.segment.sam;

import ai.djl.Device;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.sam2.ImageEmbedding;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.workflows.video.Box;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Prints the IoU and the time of sizes of SAM 2.1 at several inputs, for docs/benchmarks.md. The proposals for the true mask of an object vote as they do for one of FlowCut's. */
public final class SamSizes {
    /** Clips whose ground truth is one object, and not a rider together with a mount. */
    private static final List<String> CLIPS = List.of(
            "bear",
            "boat",
            "breakdance-flare",
            "car-turn",
            "dance-jump",
            "flamingo",
            "hike",
            "lucia",
            "mallard-water",
            "rollerblade");

    private static final ModelCard.Input INPUT =
            new ModelCard.Input(ModelCard.Input.IMAGENET_MEAN, ModelCard.Input.IMAGENET_STD, 1, Optional.empty());

    private SamSizes() {}

    /** @param arguments a folder in the layout of DAVIS-2016, then SIZE:SIDE such as tiny:512 */
    public static void main(String[] arguments) {
        NativeLibraries.load();
        Path davis = Path.of(arguments[0]);
        for (String argument : List.of(arguments).subList(1, arguments.length)) {
            int colon = argument.indexOf(':');
            int side = Integer.parseInt(argument.substring(colon + 1));
            Path weights = new HuggingFaceHub(HubOptions.of(System.getenv()))
                    .fetch(
                            "facebook/sam2.1-hiera-" + argument.substring(0, colon),
                            "main",
                            List.of("config.json", "model.safetensors"),
                            Progress.NONE)
                    .file("model.safetensors");
            try (Sam sam = Sam.load(
                    new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu()), weights, Pass::fastest)) {
                long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
                double iou = CLIPS.stream()
                        .mapToDouble(clip -> iou(sam, side, davis, clip))
                        .average()
                        .orElseThrow();
                double seconds = (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) * 1e-9;
                System.out.printf("%s IoU %.3f, %.2f s a crop on one core%n", argument, iou, seconds / CLIPS.size());
            }
        }
    }

    private static double iou(Sam sam, int side, Path davis, String clip) {
        RgbImage frame = TestImages.read(davis.resolve("JPEGImages/480p/" + clip + "/00010.jpg"));
        byte[] colours = TestImages.read(davis.resolve("Annotations/480p/" + clip + "/00010.png"))
                .pixels();
        BinaryMask truth = BinaryMask.where(
                frame.width(),
                frame.height(),
                new Box(0, 0, frame.width(), frame.height()),
                pixel -> colours[3 * pixel] != 0);
        Box object = truth.box().orElseThrow();
        int margin = 3 * Math.max(object.width(), object.height()) / 10;
        int left = Math.max(0, object.left() - margin);
        int top = Math.max(0, object.top() - margin);
        Box crop = new Box(
                left,
                top,
                Math.min(frame.width(), object.right() + margin) - left,
                Math.min(frame.height(), object.bottom() + margin) - top);
        RgbImage image = new RgbImage(crop.width(), crop.height(), crop.cut(frame.pixels(), frame.width(), 3));
        Rle expected = Rle.encode(truth.cut(crop)).resized(side / 4, side / 4);

        ProposalVote vote;
        try (ImageEmbedding seen = sam.see(SamSegmenter.stretched(image, side), INPUT)) {
            vote = ProposalVote.of(
                    expected,
                    expected,
                    prompts -> prompts.stream()
                            .map(prompt -> sam.propose(seen, prompt))
                            .toList());
        }
        float[] logits = vote.winner().orElseThrow().logits();
        return expected.iou(Rle.encode(
                BinaryMask.where(side / 4, side / 4, new Box(0, 0, side / 4, side / 4), pixel -> logits[pixel] > 0)));
    }
}
