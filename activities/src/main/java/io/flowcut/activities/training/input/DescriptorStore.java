package io.flowcut.activities.training.input;

import io.flowcut.activities.base.storage.Scratch;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.mask2former.PropagatedFeatures;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.training.input.AssembledDataset.DatasetVideo;
import java.io.DataOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** The patch descriptors of a dataset's frames, kept in the scratch folder: a training sees each many times. */
record DescriptorStore(ObjectnessNetwork network, Scratch scratch) {
    private static final int VERSION = 1;
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    /**
     * The descriptors of a frame. When they are not known yet, those that follow are computed with them, one frame a core.
     *
     * @param first a frame that is a {@linkplain PropagatedFeatures#frame key frame}
     */
    PatchDescriptors read(DatasetVideo video, int first, IntFunction<RgbImage> frames) {
        Optional<byte[]> known = scratch.read(key(video, first));
        if (known.isPresent()) {
            ByteBuffer in = ByteBuffer.wrap(known.get());
            return new PatchDescriptors(
                    in.getInt(), in.getInt(), Arrays.copyOfRange(in.array(), in.position(), in.limit()));
        }
        List<RgbImage> images = new ArrayList<>();
        for (int t = first; t < video.frames() && images.size() < PROCESSORS; t += PropagatedFeatures.EVERY) {
            images.add(frames.apply(t));
        }
        List<PatchDescriptors> allDescriptors =
                images.parallelStream().map(network::descriptors).toList();
        for (int i = 0; i < allDescriptors.size(); i++) {
            write(key(video, first + i * PropagatedFeatures.EVERY), allDescriptors.get(i));
        }
        return allDescriptors.get(0);
    }

    private String key(DatasetVideo video, int frame) {
        return StepKey.of("look", VERSION)
                .input(video.digest())
                .input(ShippedModel.OBJECTNESS.use().sha256())
                .input("frame " + frame)
                .hex();
    }

    private void write(String key, PatchDescriptors descriptors) {
        scratch.write(key, out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(descriptors.rows());
            data.writeInt(descriptors.columns());
            data.write(descriptors.values());
        });
    }
}
