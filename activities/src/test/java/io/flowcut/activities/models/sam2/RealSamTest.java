package io.flowcut.activities.models.sam2;

import static org.assertj.core.api.Assertions.assertThat;

import ai.djl.Device;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.TestImages;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The network as its authors published it. */
@Tag("slow")
class RealSamTest {
    private static final int SIDE = 512;
    private static final ImageTensor IMAGES = new ImageTensor(
            new ModelCard.Input(ModelCard.Input.IMAGENET_MEAN, ModelCard.Input.IMAGENET_STD, 1, Optional.empty()));

    @Test
    void aPointOnABearGivesTheBearAlsoInALaterFrame() {
        Path davis = Golden.shared().resolve("data/davis");
        RgbImage image = TestImages.read(davis.resolve("JPEGImages/480p/bear/00010.jpg"));
        RgbImage truth = TestImages.read(davis.resolve("Annotations/480p/bear/00010.png"));
        Path weights = new HuggingFaceHub(HubOptions.of(System.getenv()))
                .fetch("facebook/sam2.1-hiera-tiny", "main", List.of("config.json", "model.safetensors"), Progress.NONE)
                .file("model.safetensors");
        try (Sam sam =
                Sam.load(new Engines(0).load(Engines.PYTORCH).newBaseManager(Device.cpu()), weights, Pass::fastest)) {
            ImageEmbedding seen = sam.see(IMAGES.of(List.of(image), SIDE, SIDE));
            Proposal bear =
                    surest(sam.propose(seen, Prompt.point(280f * SIDE / image.width(), 306f * SIDE / image.height())));
            assertThat(overlap(bear, truth)).isGreaterThan(0.9);

            ImageEmbedding later = sam.see(
                    IMAGES.of(List.of(TestImages.read(davis.resolve("JPEGImages/480p/bear/00039.jpg"))), SIDE, SIDE));
            Proposal followed = sam.follow(later, sam.remember(seen, bear), List.of(), List.of());
            assertThat(overlap(followed, TestImages.read(davis.resolve("Annotations/480p/bear/00039.png"))))
                    .isGreaterThan(0.9);
        }
    }

    private static Proposal surest(List<Proposal> proposals) {
        return Collections.max(proposals, Comparator.comparingDouble(Proposal::score));
    }

    /** Intersection over union. */
    private static double overlap(Proposal proposal, RgbImage truth) {
        int height = SIDE / 4;
        int width = SIDE / 4;
        int both = 0;
        int either = 0;
        for (int i = 0; i < height * width; i++) {
            int x = (2 * (i % width) + 1) * truth.width() / (2 * width);
            int y = (2 * (i / width) + 1) * truth.height() / (2 * height);
            boolean bear = truth.pixels()[3 * (y * truth.width() + x)] != 0;
            boolean found = proposal.logits()[i] > 0;
            both += bear && found ? 1 : 0;
            either += bear || found ? 1 : 0;
        }
        return (double) both / either;
    }
}
