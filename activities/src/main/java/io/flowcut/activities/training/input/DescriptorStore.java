package io.flowcut.activities.training.input;

import io.flowcut.activities.foreground.ObjectnessNetwork;
import io.flowcut.activities.foreground.ObjectnessNetwork.Look;
import io.flowcut.activities.models.mask2former.PropagatedFeatures;
import io.flowcut.activities.storage.Scratch;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.RgbImage;
import io.flowcut.workflows.error.FlowCutException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The looks of a dataset's frames, kept in the scratch folder: a training sees each many times. */
final class DescriptorStore {
    private static final int VERSION = 1;
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    private final ObjectnessNetwork network = new ObjectnessNetwork();
    private final Scratch scratch;

    DescriptorStore(Scratch scratch) {
        this.scratch = scratch;
    }

    /**
     * A look. When it is not known yet, those that follow are found with it, one on each processor.
     *
     * @param first a frame that is {@linkplain PropagatedFeatures#frame looked at}
     */
    Look read(DatasetVideo video, int first, Supplier<FrameSource> frames) {
        Optional<InputStream> known = scratch.open(key(video, first));
        if (known.isPresent()) {
            try (DataInputStream in = new DataInputStream(known.get())) {
                return new Look(in.readInt(), in.readInt(), in.readAllBytes());
            } catch (IOException e) {
                throw FlowCutException.storage(video.uri(), "its look cannot be read: " + e.getMessage(), e);
            }
        }
        List<RgbImage> pictures = new ArrayList<>();
        for (int t = first; t < video.frames() && pictures.size() < PROCESSORS; t += PropagatedFeatures.EVERY) {
            pictures.add(frames.get().read(t));
        }
        List<Look> looks = pictures.parallelStream().map(network::look).toList();
        for (int i = 0; i < looks.size(); i++) {
            write(key(video, first + i * PropagatedFeatures.EVERY), looks.get(i));
        }
        return looks.get(0);
    }

    private String key(DatasetVideo video, int frame) {
        return StepKey.of("look", VERSION)
                .input(video.digest())
                .input(ObjectnessNetwork.digestOfLook())
                .input("frame " + frame)
                .hex();
    }

    private void write(String key, Look look) {
        scratch.write(key, out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(look.rows());
            data.writeInt(look.columns());
            data.write(look.values());
        });
    }
}
