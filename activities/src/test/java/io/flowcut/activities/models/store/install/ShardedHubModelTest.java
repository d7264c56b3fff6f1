package io.flowcut.activities.models.store.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.hub.HubOptions;
import io.flowcut.activities.models.hub.HuggingFaceHub;
import io.flowcut.activities.models.hub.Progress;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.store.ModelCard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A model in two shards, as the hub's own tools leave it in their cache. */
class ShardedHubModelTest {
    private static final String COMMIT = "0".repeat(40);

    @TempDir
    Path cache;

    @TempDir
    Path folder;

    private Path snapshot;

    @BeforeEach
    void fillCache() throws IOException {
        snapshot = Files.createDirectories(
                cache.resolve("models--someone--sharded/snapshots").resolve(COMMIT));
        Files.writeString(
                snapshot.resolve("config.json"),
                "{\"model_type\": \"dinov2\", \"patch_size\": 14, \"hidden_size\": 8}");
        Files.writeString(
                snapshot.resolve("model.safetensors.index.json"),
                "{\"weight_map\": {\"a\": \"one.safetensors\", \"b\": \"two.safetensors\"}}");
        WeightsFile.write(snapshot.resolve("one.safetensors"), Map.of("a", new Tensor(new long[] {2}, new float[] {1, 2
        })));
        WeightsFile.write(
                snapshot.resolve("two.safetensors"), Map.of("b", new Tensor(new long[] {1}, new float[] {3})));
    }

    private ModelCard fetch() throws IOException {
        HubOptions offline = HubOptions.of(
                Map.of("HF_HOME", cache.toString(), "HF_HUB_CACHE", cache.toString(), "HF_HUB_OFFLINE", "1"));
        HubModels hub = new HubModels(() -> new HuggingFaceHub(offline), COMMIT, Progress.NONE);
        return hub.fetch(hub.describe("someone/sharded"), folder);
    }

    @Test
    void theShardsBecomeTheOneFileOfItsCard() throws IOException {
        ModelCard card = fetch();

        Path file = folder.resolve("model.safetensors");
        assertThat(card.sha256()).contains(Sha256.of(file));
        assertThat(WeightsFile.read(file).get("a").values()).containsExactly(1, 2);
        assertThat(WeightsFile.read(file).get("b").values()).containsExactly(3);
    }

    @Test
    void aMissingShardIsNamed() throws IOException {
        Files.delete(snapshot.resolve("two.safetensors"));

        assertThatThrownBy(this::fetch)
                .hasMessageStartingWith("model someone/sharded: two.safetensors is not in the cache");
    }
}
