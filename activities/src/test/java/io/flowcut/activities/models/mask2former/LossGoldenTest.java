package io.flowcut.activities.models.mask2former;

import ai.djl.Device;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.pytorch.jni.JniUtils;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.training.TorchGolden;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The parts of the loss, and their gradients, equal torch's. */
class LossGoldenTest {
    private NDManager manager;
    private boolean gradients;

    @BeforeEach
    void open() {
        manager = new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu());
        gradients = JniUtils.isGradMode();
        JniUtils.setGradMode(true);
    }

    @AfterEach
    void close() {
        JniUtils.setGradMode(gradients);
        manager.close();
    }

    @Test
    void samplesBetweenPixelsAndOutsideTheImage() {
        TorchGolden golden = new TorchGolden("points", manager);
        NDArray images = golden.leaf("in.pictures");
        NDArray points =
                golden.array("in.x").stack(golden.array("in.y"), 2).mul(2).sub(1);
        NDArray values = PointSampler.sample(images.expandDims(1), points).squeeze(1);
        golden.same("out.values", values);
        TorchGolden.backward(golden.pulled("values", values));
        golden.same("grad.pictures", images.getGradient());
    }

    @Test
    void comparesMasks() {
        TorchGolden golden = new TorchGolden("losses", manager);
        NDArray logits = golden.leaf("in.logits");
        NDArray targets = golden.array("in.targets");
        NDArray entropy = MaskLoss.crossEntropy(logits, targets);
        NDArray dice = MaskLoss.dice(logits, targets);
        golden.same("out.entropy", entropy);
        golden.same("out.dice", dice);
        TorchGolden.backward(golden.pulled("entropy", entropy).add(golden.pulled("dice", dice)));
        golden.same("grad.logits", logits.getGradient());
    }

    @Test
    void costsOfQueries() {
        TorchGolden golden = new TorchGolden("matching", manager);
        NDArray cost = ClipMatcher.cost(
                golden.array("in.probabilities"), golden.array("in.logits"), golden.array("in.targets"));
        golden.same("out.cost", cost);
    }

    @Test
    void classifies() {
        TorchGolden golden = new TorchGolden("classes", manager);
        NDArray logits = golden.leaf("in.logits");
        NDList layers = new NDList();
        for (List<ClipMatcher.Pair> pairs : pairs(golden.tensor("in.objects"))) {
            layers.add(SetLossTest.classification(
                    logits.get(layers.size()), new ClipMatcher.Matches(pairs, new BitSet())));
        }
        NDArray entropy = NDArrays.stack(layers);
        golden.same("out.entropy", entropy);
        TorchGolden.backward(golden.pulled("entropy", entropy));
        golden.same("grad.logits", logits.getGradient());
    }

    /** (L, B, Q) with 1 for objects. */
    private static List<List<ClipMatcher.Pair>> pairs(Tensor objects) {
        List<List<ClipMatcher.Pair>> pairs = new ArrayList<>();
        int at = 0;
        for (int layer = 0; layer < objects.length(0); layer++) {
            List<ClipMatcher.Pair> found = new ArrayList<>();
            for (int clip = 0; clip < objects.length(1); clip++) {
                for (int query = 0; query < objects.length(2); query++) {
                    if (objects.values()[at++] > 0) {
                        found.add(new ClipMatcher.Pair(clip, query, 0));
                    }
                }
            }
            pairs.add(found);
        }
        return pairs;
    }
}
